"""The API publishes to a topic of SNS, which speaks the query protocol. The queue subscribes to that topic."""

import json
import sys

import boto3
from botocore.config import Config
from shop import for_ever, handle, serve

# The legacy mode makes five attempts, and sometimes all within one second.
config = Config(retries={"mode": "standard"})
sns, sqs = boto3.client("sns", config=config), boto3.client("sqs", config=config)
topic = sns.create_topic(Name="orders")["TopicArn"]
queue = sqs.create_queue(QueueName="invoices")["QueueUrl"]


def poll():
    for message in sqs.receive_message(QueueUrl=queue, WaitTimeSeconds=20).get("Messages", []):
        job = json.loads(message["Body"])["Message"]
        handle(job, lambda: sqs.delete_message(QueueUrl=queue, ReceiptHandle=message["ReceiptHandle"]))


if sys.argv[1] == "api":
    arn = sqs.get_queue_attributes(QueueUrl=queue, AttributeNames=["QueueArn"])["Attributes"]["QueueArn"]
    sns.subscribe(TopicArn=topic, Protocol="sqs", Endpoint=arn)
    serve(lambda job: sns.publish(TopicArn=topic, Message=json.dumps(job)))
else:
    for_ever(poll)
