package clients_test

import (
	"testing"

	"github.com/atlantide-org/atlantide-operator/providers/clients"
)

func TestGet(t *testing.T) {
	cache, built := clients.New[int](2), 0
	for _, step := range []struct {
		reason string
		key    clients.Key
		want   int
	}{
		{"the first use builds", clients.Key{Tenant: "a"}, 1},
		{"another tenant has its own", clients.Key{Tenant: "b"}, 2},
		{"the next run shares", clients.Key{Tenant: "a"}, 1},
		{"other credentials do not", clients.Key{Tenant: "a", Config: "rotated"}, 3},
		{"what was unused longest has made room", clients.Key{Tenant: "b"}, 4},
	} {
		if got := cache.Get(step.key, func() int { built++; return built }); got != step.want {
			t.Errorf("%s: client %d, want %d", step.reason, got, step.want)
		}
	}
}
