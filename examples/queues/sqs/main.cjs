const { SQS } = require('@aws-sdk/client-sqs');
const { forEver, handle, serve } = require('../common/shop.cjs');

async function main(role) {
  const sqs = new SQS({ useQueueUrlAsEndpoint: false });
  const { QueueUrl } = await sqs.createQueue({ QueueName: 'invoices' });
  if (role === 'api') return serve((job) => sqs.sendMessage({ QueueUrl, MessageBody: JSON.stringify(job) }));

  await forEver(async () => {
    const { Messages = [] } = await sqs.receiveMessage({ QueueUrl, WaitTimeSeconds: 20 });
    for (const { Body, ReceiptHandle } of Messages)
      await handle(Body, () => sqs.deleteMessage({ QueueUrl, ReceiptHandle }));
  });
}

void main(process.argv[2]);
