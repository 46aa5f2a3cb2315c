/** What the bodies of HTTP say beyond a status: the errors of tRPC, the fields of a response, the ids of a request. */
export { fieldsIn } from './fields.ts';
export { Mentions } from './mentions.ts';
export { isTrpcBatch, trpcAnswerIn } from './trpc.ts';
