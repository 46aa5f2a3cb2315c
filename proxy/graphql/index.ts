/**
 * GraphQL over HTTP. All operations share one method and path, and most failures have the status 200. So only the
 * bodies tell what a request asks for, and how it has ended.
 */
export { answerBytesMax, answerIn, firstErrorIn } from './answer.ts';
export { isObject, parsed } from './json.ts';
export { type GraphqlRequest, graphqlIn, mayBecomeGraphql, requestBytesMax } from './request.ts';
