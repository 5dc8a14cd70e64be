package main

import (
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/engine/oci"
)

// registryFlags says how push and pull reach a registry.
type registryFlags struct {
	plainHTTP bool
}

func (f *registryFlags) register(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.plainHTTP, "plain-http", false, "contact the registry without TLS")
}

func (f *registryFlags) repository(url string) (*oci.Repository, error) {
	credentials, err := dockerCredentials()
	if err != nil {
		return nil, err
	}
	return oci.NewRepository(url, oci.Options{Credentials: credentials, PlainHTTP: f.plainHTTP, AllowLoopback: true})
}

// dockerCredentials returns the logins of "docker login". A user without a home folder is anonymous.
func dockerCredentials() (oci.Credentials, error) {
	if dir := os.Getenv("DOCKER_CONFIG"); dir != "" {
		return oci.LoadDockerConfig(filepath.Join(dir, "config.json"))
	}
	if home, err := os.UserHomeDir(); err == nil {
		return oci.LoadDockerConfig(filepath.Join(home, ".docker", "config.json"))
	}
	return oci.Credentials{}, nil
}
