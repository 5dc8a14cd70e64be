// Package acceptance tests the AWS provider as a user meets it: real configs go through the real engine to the
// emulator, and the result is checked with requests that bypass the provider.
//
// Every scenario runs for every row of resources_test.go, so a new resource type needs only a row there.
package acceptance
