package oci

import (
	"encoding/base64"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/oci/ocitest"
)

func TestOnlyTheRightLoginIsAccepted(t *testing.T) {
	f, dir := newFixture(t, ocitest.Options{Password: "secret"}), t.TempDir()
	helper := "#!/bin/sh\necho '{\"Username\":\"tester\",\"Secret\":\"secret\"}'\n"
	must(t, os.WriteFile(filepath.Join(dir, "docker-credential-test"), []byte(helper), 0o700))
	t.Setenv("PATH", dir)
	withHelper := `{"credsStore":"test","credHelpers":{"` + f.Host() + `":"test"}}`

	var err error
	for reason, config := range map[string]string{
		"the token of the push is not shared": "{}",
		"a wrong password":                    strings.Replace(string(f.DockerConfig()), "secret", ocitest.Canary, 1),
		"the login of another host":           strings.Replace(string(f.DockerConfig()), f.Host(), "example.com", 1),
		"a pull secret runs no helper":        withHelper,
	} {
		f.options.Credentials, err = ParseDockerConfig([]byte(config))
		must(t, err)
		wantError(t, reason, f.pull("app:v1", PullOptions{}), model.ClassUser, "access denied")
	}

	own := filepath.Join(dir, "config.json")
	must(t, os.WriteFile(own, []byte(withHelper), 0o600))
	f.options.Credentials, err = LoadDockerConfig(own)
	must(t, err)
	must(t, f.pull("app:v1", PullOptions{}))
}

func TestMalformedLoginIsNotQuoted(t *testing.T) {
	_, err := ParseDockerConfig([]byte(`{"auths":{"h":{"auth":"` + base64.StdEncoding.EncodeToString([]byte(ocitest.Canary)) + `"}}}`))
	wantError(t, "no colon", err, model.ClassUser, "not a valid Docker config")
}
