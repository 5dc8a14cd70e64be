// Package dynamodb implements aws.DynamoDbTable (providers.md 2.10).
//
// It must never know another service.
package dynamodb

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb/types"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/client"
	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/resource"
)

// Table returns the type aws.DynamoDbTable.
func Table() resource.Type {
	return resource.Type{Bind: func(c *resource.Call) resource.Object {
		name := c.Text("table_name")
		return &table{Call: c, api: dynamodb.NewFromConfig(c.Config("dynamodb")), name: &name, arn: c.ARN("dynamodb", "table/"+name)}
	}}
}

type table struct {
	*resource.Call
	api  *dynamodb.Client
	name *string
	arn  string
}

// statusTimeout bounds the wait for a table to become active or to disappear.
const statusTimeout = 20 * time.Minute

// keyFields are the inputs that name the keys. The type of each is in the input with "_type" added.
var keyFields = map[types.KeyType]string{types.KeyTypeHash: "hash_key", types.KeyTypeRange: "range_key"}

var tagCodec = resource.TagCodec[types.Tag]{
	Make:  func(key, value *string) types.Tag { return types.Tag{Key: key, Value: value} },
	Split: func(t types.Tag) (*string, *string) { return t.Key, t.Value },
}

func (t *table) Create(ctx context.Context) (model.Outputs, error) {
	in := &dynamodb.CreateTableInput{TableName: t.name, BillingMode: types.BillingMode(t.Text("billing_mode")), Tags: tagCodec.List(t.Tags())}
	for _, key := range []types.KeyType{types.KeyTypeHash, types.KeyTypeRange} {
		if name := t.OptionalText(keyFields[key]); name != nil {
			kind := types.ScalarAttributeType(t.Text(keyFields[key] + "_type"))
			in.KeySchema = append(in.KeySchema, types.KeySchemaElement{AttributeName: name, KeyType: key})
			in.AttributeDefinitions = append(in.AttributeDefinitions, types.AttributeDefinition{AttributeName: name, AttributeType: kind})
		}
	}
	if _, err := t.api.CreateTable(ctx, in); err != nil {
		return nil, err
	}
	ctx = client.ExpectVisible(ctx)
	_, err := t.awaitSettled(ctx)
	if err == nil {
		err = t.setTTL(ctx, "")
	}
	if err == nil && t.Bool("point_in_time_recovery") {
		err = t.setBackups(ctx)
	}
	return model.Outputs{"arn": t.arn}, err
}

// CheckOwner waits first: a table that is being created shows no tags yet.
func (t *table) CheckOwner(ctx context.Context) error {
	if _, err := t.awaitSettled(ctx); err != nil {
		return err
	}
	tags, err := t.liveTags(ctx)
	if err != nil {
		return err
	}
	return t.CheckMark(tags.Mark())
}

func (t *table) Read(ctx context.Context) (model.Observed, error) {
	out, err := t.api.DescribeTable(ctx, &dynamodb.DescribeTableInput{TableName: t.name})
	if err != nil {
		return nil, err
	}
	if err := t.checkKeys(out.Table); err != nil { // as drift, it would lead to an update that cannot succeed
		return nil, err
	}
	tags, err := t.liveTags(ctx)
	if err != nil {
		return nil, err
	}
	ttl, err := t.liveTTL(ctx)
	if err != nil {
		return nil, err
	}
	backups, err := t.liveBackups(ctx)
	if err != nil {
		return nil, err
	}
	observed := model.Observed{"arn": t.arn, "billing_mode": billingMode(out.Table), "ttl_attribute": t.ObserveText("ttl_attribute", ttl), "point_in_time_recovery": backups}
	return tags.Observe(observed), nil
}

func (t *table) Update(ctx context.Context) (model.Outputs, error) {
	live, err := t.awaitSettled(ctx)
	if err != nil {
		return nil, err
	}
	tags, err := t.liveTags(ctx)
	if err := cmp.Or(err, t.CheckWritable(tags)); err != nil {
		return nil, err
	}
	if err := t.checkKeys(live); err != nil {
		return nil, err
	}
	return model.Outputs{"arn": t.arn}, t.converge(ctx, live, tags)
}

// Delete returns when the table is gone, so that a replacement can take its name (D10).
func (t *table) Delete(ctx context.Context) error {
	if _, err := t.awaitSettled(ctx); err != nil {
		return err
	}
	tags, err := t.liveTags(ctx)
	if err := cmp.Or(err, t.CheckWritable(tags)); err != nil {
		return err
	}
	if _, err := t.api.DeleteTable(ctx, &dynamodb.DeleteTableInput{TableName: t.name}); err != nil {
		return err
	}
	return t.Wait(ctx, "the table to be deleted", statusTimeout, func() (bool, error) {
		_, err := t.api.DescribeTable(ctx, &dynamodb.DescribeTableInput{TableName: t.name})
		return false, err // NotFound ends the wait, and is success to the caller
	})
}

// awaitSettled returns the table once it is neither being created, updated nor deleted.
func (t *table) awaitSettled(ctx context.Context) (*types.TableDescription, error) {
	var live *types.TableDescription
	err := t.Wait(ctx, "the table to become active", statusTimeout, func() (bool, error) {
		out, err := t.api.DescribeTable(ctx, &dynamodb.DescribeTableInput{TableName: t.name})
		if err != nil {
			return false, err
		}
		live = out.Table
		status := live.TableStatus
		return status != types.TableStatusCreating && status != types.TableStatusUpdating && status != types.TableStatusDeleting, nil
	})
	return live, err
}

// checkKeys refuses a table whose keys, which cannot be changed, are not the declared ones (D5).
func (t *table) checkKeys(live *types.TableDescription) error {
	kinds := map[string]types.ScalarAttributeType{}
	for _, attribute := range live.AttributeDefinitions {
		kinds[aws.ToString(attribute.AttributeName)] = attribute.AttributeType
	}
	has, wants := map[types.KeyType]string{}, map[types.KeyType]string{}
	for _, key := range live.KeySchema {
		name := aws.ToString(key.AttributeName)
		has[key.KeyType] = fmt.Sprintf("%q (%s)", name, kinds[name])
	}
	for key, field := range keyFields {
		if name := t.Text(field); name != "" {
			wants[key] = fmt.Sprintf("%q (%s)", name, t.Text(field+"_type"))
		}
	}
	if maps.Equal(has, wants) {
		return nil
	}
	return resource.Faultf(model.FaultConflict, "table '%s' exists with hash key %s and range key %s; declare these keys, or delete the table",
		*t.name, has[types.KeyTypeHash], cmp.Or(has[types.KeyTypeRange], "none"))
}
