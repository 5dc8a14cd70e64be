package sns

import (
	"context"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/arn"
	"github.com/aws/aws-sdk-go-v2/service/sns"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/client"
	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/resource"
)

// Subscription returns the type aws.SnsSubscription.
func Subscription() resource.Type {
	return resource.Type{Upsert: true, Untagged: true, FoundWithout: foundByARN, Bind: func(c *resource.Call) resource.Object {
		return &subscription{Call: c, api: sns.NewFromConfig(c.Config("sns")), topic: c.Text("topic_arn"), protocol: c.Text("protocol"), endpoint: c.Text("endpoint")}
	}}
}

// foundByARN lets the recorded ARN stand in for the endpoint, because a subscription outlives its queue.
func foundByARN(c *resource.Call, field string) bool {
	return field == "endpoint" && c.Recorded("subscription_arn") != nil
}

type subscription struct {
	*resource.Call
	api                       *sns.Client
	topic, protocol, endpoint string
}

// pending is listed in place of the ARN until the endpoint has confirmed.
const pending = "PendingConfirmation"

func (s *subscription) Create(ctx context.Context) (model.Outputs, error) {
	out, err := s.api.Subscribe(client.ExpectVisible(ctx), &sns.SubscribeInput{TopicArn: &s.topic, Protocol: &s.protocol, Endpoint: &s.endpoint, ReturnSubscriptionArn: true})
	if err != nil {
		return nil, err
	}
	if strings.HasPrefix(s.protocol, "email") || strings.HasPrefix(s.protocol, "http") {
		s.Report("the subscription delivers nothing until its endpoint has confirmed it")
	}
	return model.Outputs{"subscription_arn": aws.ToString(out.SubscriptionArn)}, nil
}

// CheckOwner counts a pending subscription as absent. It cannot be deleted, so it would block
// a create for days after a destroy.
func (s *subscription) CheckOwner(ctx context.Context) error {
	switch id, err := s.find(ctx); {
	case err != nil:
		return err
	case id == pending:
		return s.NotFound()
	}
	return s.CheckAttempt(func(map[string]any) bool { return true }) // it has no settings to compare
}

func (s *subscription) Read(ctx context.Context) (model.Observed, error) {
	id, err := s.find(ctx)
	if err != nil || id == pending {
		return model.Observed{}, err
	}
	return model.Observed{"subscription_arn": id}, nil
}

// Update only looks the ARN up: every input is immutable.
func (s *subscription) Update(ctx context.Context) (model.Outputs, error) {
	observed, err := s.Read(ctx)
	return model.Outputs(observed), err
}

func (s *subscription) Delete(ctx context.Context) error {
	id, err := s.find(ctx)
	if err != nil {
		return err
	}
	if id == pending {
		s.Report("the subscription was never confirmed and cannot be deleted; SNS drops it within days")
		return nil
	}
	_, err = s.api.Unsubscribe(ctx, &sns.UnsubscribeInput{SubscriptionArn: &id})
	return err
}

// find returns the ARN of the subscription, or pending. The recorded ARN matches too, because
// the listing masks the password of a URL.
func (s *subscription) find(ctx context.Context) (string, error) {
	pages := sns.NewListSubscriptionsByTopicPaginator(s.api, &sns.ListSubscriptionsByTopicInput{TopicArn: &s.topic})
	for pages.HasMorePages() {
		page, err := pages.NextPage(ctx)
		if err != nil {
			return "", err
		}
		for _, listed := range page.Subscriptions {
			id := aws.ToString(listed.SubscriptionArn)
			same := aws.ToString(listed.Protocol) == s.protocol && aws.ToString(listed.Endpoint) == s.endpoint
			if (same || id == s.Recorded("subscription_arn")) && (arn.IsARN(id) || id == pending) { // not "Deleted"
				return id, nil
			}
		}
	}
	return "", s.NotFound()
}
