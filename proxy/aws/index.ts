/** Calls of AWS whose path says nothing. Those of SQS and SNS are publishes, deliveries and acknowledgements. */
export { createReceipts, QueueCall } from './queues.ts';
export { type AwsRequest, awsRequestIn, meaningOfAws, needsBody } from './request.ts';
