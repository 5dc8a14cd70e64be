from atlantide.core import Stack, output
from atlantide.providers.aws import (
    CloudWatchLogGroup,
    DynamoDbTable,
    IamPolicy,
    IamRole,
    S3Bucket,
    SecureBucket,
    ServicePrincipal,
    SnsTopic,
    SqsQueue,
    allow,
)

# The name of a bucket is unique in the world, so choose a prefix of your own.
prefix = atlantide.input("prefix")
timeout = int(atlantide.input("timeout", default=30))

with Stack("orders", region="eu-north-1", tags={"app": "orders"}):
    receipts = SecureBucket("receipts", bucket=f"{prefix}-receipts", versioning=True)
    table = DynamoDbTable("orders", table_name=f"{prefix}-orders", hash_key="id")
    shipped = SnsTopic("shipped", name=f"{prefix}-shipped")
    logs = CloudWatchLogGroup("worker", log_group_name=f"/{prefix}/worker")
    failed = SqsQueue("failed", queue_name=f"{prefix}-failed")
    jobs = SqsQueue("jobs", queue_name=f"{prefix}-jobs", visibility_timeout=timeout, dead_letter_target_arn=failed.arn)

    worker = IamRole("worker", role_name=f"{prefix}-worker", assumed_by=ServicePrincipal.EcsTasks)
    IamPolicy(
        "worker",
        role_arn=worker.arn,
        policy_name="work",
        statements=[
            allow(SqsQueue.Action.ReceiveMessage, SqsQueue.Action.DeleteMessage, on=jobs.arn),
            allow(DynamoDbTable.Action.PutItem, on=table.arn),
            allow(S3Bucket.Action.PutObject, on=receipts.bucket.objects_arn),
            allow(SnsTopic.Action.Publish, on=shipped.arn),
            allow(CloudWatchLogGroup.Action.CreateLogStream, CloudWatchLogGroup.Action.PutLogEvents, on=logs.arn),
        ],
    )

    output("jobs_url", jobs.url)
    output("worker_arn", worker.arn)
