// Package awstest provides AWS to tests and demos: the emulator moto, behind a proxy that records requests and
// injects faults. It imports neither the AWS SDK nor the provider.
//
//	func TestMain(m *testing.M) { awstest.Isolate(); m.Run() }
//
//	cloud := awstest.New(t) // an empty account at cloud.URL
//	cloud.Add(awstest.Rule{On: "sqs.CreateQueue", Times: 1, Do: awstest.DropResponse()})
//	...
//	cloud.Operations() // sqs.CreateQueue, sqs.CreateQueue
package awstest

import (
	"context"
	"os"
	"strings"
	"sync"
	"testing"
)

// The credentials that Isolate puts into the environment. The emulator accepts any.
const (
	AccessKeyID     = "test-access-key"
	SecretAccessKey = "test-secret-key"
)

// shared is the emulator of a test process. It starts with the first test that needs it and ends with the process.
var shared = sync.OnceValues(func() (*Emulator, error) { return Start(context.Background()) })

// New returns a proxy to a new, empty account, and closes it when the test ends.
func New(t testing.TB) *Proxy {
	t.Helper()
	emulator, err := shared()
	if err != nil {
		t.Fatal(err)
	}
	proxy := emulator.NewProxy()
	t.Cleanup(proxy.Close)
	return proxy
}

// Isolate keeps this process and its children away from the developer's AWS account. It replaces all AWS_ variables
// with test credentials, and turns off the shared files and the instance metadata service. Call it from TestMain.
func Isolate() {
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "AWS_") {
			_ = os.Unsetenv(name) // cannot fail on Unix
		}
	}
	for name, value := range map[string]string{
		"AWS_ACCESS_KEY_ID":           AccessKeyID,
		"AWS_SECRET_ACCESS_KEY":       SecretAccessKey,
		"AWS_CONFIG_FILE":             os.DevNull,
		"AWS_SHARED_CREDENTIALS_FILE": os.DevNull,
		"AWS_EC2_METADATA_DISABLED":   "true",
	} {
		_ = os.Setenv(name, value) // fails only for a malformed name or value
	}
}
