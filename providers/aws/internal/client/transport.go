package client

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// guardedClient sends each try of a request under the guard of the lock (EX-18). It reads the
// whole response, so that a body that stalls or breaks off is retried like a lost connection.
type guardedClient struct {
	next    aws.HTTPClient
	guard   *model.Guard
	timeout time.Duration
}

const (
	maxResponseBytes = 8 << 20
	minUploadRate    = 64 << 10 // bytes per second; an upload extends the timeout at this rate
)

func (c guardedClient) Do(r *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithTimeout(r.Context(), c.timeout+time.Duration(r.ContentLength/minUploadRate)*time.Second)
	defer cancel()
	var response *http.Response
	var err error
	if refusal := c.guard.Do(func() error {
		response, err = c.next.Do(r.WithContext(ctx)) //nolint:bodyclose // closed below
		return nil
	}); refusal != nil {
		return nil, guardError{refusal}
	}
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(http.MaxBytesReader(nil, response.Body, maxResponseBytes))
	if err != nil {
		return nil, err
	}
	response.Body = io.NopCloser(bytes.NewReader(body))
	return response, nil
}

// guardError carries the refusal of the guard through the SDK.
type guardError struct{ error }
