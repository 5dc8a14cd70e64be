package postgres

import (
	"net"
	"strconv"
	"strings"
)

// defaultPort is left out of a label.
const defaultPort = 5432

// Label implements state.Backend: postgres://HOST[:PORT]/SCHEMA.
func (s *Store) Label() string {
	config := s.pool.Config().ConnConfig
	host := config.Host
	switch {
	case strings.HasPrefix(host, "/"):
		host = "localhost" // a socket of this machine
	case config.Port != defaultPort && config.Port != 0:
		host = net.JoinHostPort(host, strconv.Itoa(int(config.Port)))
	}
	return "postgres://" + host + "/" + s.options.Schema
}
