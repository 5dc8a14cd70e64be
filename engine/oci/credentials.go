package oci

import (
	"context"
	"net/url"
	"strings"

	"oras.land/oras-go/v2/registry/remote/auth"
	"oras.land/oras-go/v2/registry/remote/credentials"
)

// Credentials holds logins by registry host. The zero value is anonymous.
type Credentials struct {
	lookup auth.CredentialFunc
}

// ParseDockerConfig reads the "auths" of a Docker config, such as the .dockerconfigjson of a pull secret. Credential
// helpers are ignored: they would run a program that the config's author chose.
func ParseDockerConfig(config []byte) (Credentials, error) {
	store, err := credentials.NewMemoryStoreFromDockerConfig(config)
	if err != nil { // its text may quote a password
		return Credentials{}, userErrorf("the registry credentials are not a valid Docker config; create them with 'kubectl create secret docker-registry'")
	}
	return Credentials{lookup: func(ctx context.Context, host string) (auth.Credential, error) {
		names := []string{host}
		// Docker stores the login of its default registry under the URL of an index, or under that index's domain.
		if index, err := url.Parse(credentials.ServerAddressFromHostname(host)); err == nil && index.Host != "" {
			names = append(names, index.Host, strings.TrimPrefix(index.Host, "index."))
		}
		for _, name := range names {
			if login, err := store.Get(ctx, name); err != nil || login != auth.EmptyCredential {
				return login, err
			}
		}
		return auth.EmptyCredential, nil
	}}, nil
}

// LoadDockerConfig reads the user's own Docker config file, and runs its credential helpers when a registry asks for a
// login. It is for the command line only. A missing file is anonymous.
func LoadDockerConfig(path string) (Credentials, error) {
	store, err := credentials.NewStore(path, credentials.StoreOptions{})
	if err != nil {
		return Credentials{}, userErrorf("%s cannot be read as a Docker config; repair it, or set DOCKER_CONFIG to another folder", path)
	}
	return Credentials{lookup: func(ctx context.Context, host string) (auth.Credential, error) {
		login, err := credentials.Credential(store)(ctx, host)
		if err != nil { // its text may quote a password
			return login, userErrorf("the login in %s is malformed, or its credential helper failed; log in to the registry again", path)
		}
		return login, nil
	}}, nil
}
