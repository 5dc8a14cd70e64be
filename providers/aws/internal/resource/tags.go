package resource

import (
	"maps"
	"slices"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	provider "github.com/atlantide-org/atlantide-operator/providers/aws"
)

// Tags are the tags of an object by key.
type Tags map[string]string

// Tags returns the tags that the object should have: the input and the two ownership tags.
func (c *Call) Tags() Tags {
	tags := Tags{}
	declared, _ := c.Inputs["tags"].(map[string]any)
	for key, value := range declared {
		if !provider.IsReservedTag(key) {
			tags[key], _ = value.(string)
		}
	}
	mark := c.Mark()
	tags[provider.OwnerTag], tags[provider.NodeTag] = mark.Owner, mark.Node
	return tags
}

// Observe adds "tags", without the reserved ones, and the mark to what a read reports.
func (t Tags) Observe(observed model.Observed) model.Observed {
	tags := map[string]any{}
	for key, value := range t {
		if !provider.IsReservedTag(key) {
			tags[key] = value
		}
	}
	observed["tags"] = tags
	return t.Mark().Observe(observed)
}

// Merged returns the tags that an object with the tags t should end up with: the wanted ones,
// and those that AWS itself has set.
func (t Tags) Merged(wanted Tags) Tags {
	merged := maps.Clone(wanted)
	for key, value := range t {
		if strings.HasPrefix(key, provider.SystemTagPrefix) {
			merged[key] = value
		}
	}
	return merged
}

// SyncTags removes the stale keys, sorted, then sets the wanted tags (providers.md 2.0). A step
// with nothing to change is left out.
func (c *Call) SyncTags(live Tags, untag func(keys []string) error, tag func(Tags) error) error {
	wanted := c.Tags()
	merged := live.Merged(wanted)
	stale := slices.DeleteFunc(slices.Sorted(maps.Keys(live)), func(key string) bool { _, kept := merged[key]; return kept })
	if len(stale) > 0 {
		if err := untag(stale); err != nil {
			return err
		}
	}
	for key, value := range wanted {
		if have, ok := live[key]; !ok || have != value {
			return tag(wanted)
		}
	}
	return nil
}

// TagCodec converts between Tags and the list of tags of one service.
type TagCodec[T any] struct {
	Make  func(key, value *string) T
	Split func(T) (key, value *string)
}

// List returns the tags sorted by key.
func (c TagCodec[T]) List(tags Tags) []T {
	list := make([]T, 0, len(tags))
	for _, key := range slices.Sorted(maps.Keys(tags)) {
		list = append(list, c.Make(&key, new(tags[key])))
	}
	return list
}

// Tags returns the tags of a list.
func (c TagCodec[T]) Tags(list []T) Tags {
	tags := make(Tags, len(list))
	for _, item := range list {
		key, value := c.Split(item)
		tags[aws.ToString(key)] = aws.ToString(value)
	}
	return tags
}
