/** Finds the operation of a call in AWS's JSON protocol, which has it in a header, or in its query protocol. */
import type { RequestMeaning, RequestView } from '../../core/contracts/links.ts';

type Head = Pick<RequestView, 'method' | 'path' | 'headers'>;

export type Entry = Readonly<Record<string, unknown>>;

export interface AwsRequest {
  /** In lower case, such as `sqs`. Empty: the request is not signed. */
  readonly service: string;
  readonly operation: string;
  /** All values of parameters with this name, also of those in the entries of a batch. */
  valuesOf(name: string): readonly string[];
  /** The parameters of each entry of a batch, or else of the call itself. Empty: its body was too long to be read. */
  entries(): readonly Entry[];
}

const signedService = /^AWS4-\S+ Credential=[^,]*\/([\w-]+)\/aws4_request/;
const target = /^[\w.]+\.(\w+)$/;
const reads = /^(?:Get|List|Describe|BatchGet|TransactGet|Query|Scan|Search|Lookup)/;

function serviceOf({ headers }: Head): string {
  if (headers['x-amz-target']?.startsWith('AmazonSQS.')) return 'sqs';
  return signedService.exec(headers['authorization'] ?? '')?.[1] ?? '';
}

const isForm = ({ headers }: Head): boolean => /x-www-form-urlencoded/i.test(headers['content-type'] ?? '');

/** Only its body has its operation, or its queue. */
export function needsBody(head: Head): boolean {
  const service = head.method === 'POST' ? serviceOf(head) : '';
  return service === 'sqs' || (service !== '' && !service.startsWith('s3') && isForm(head));
}

/** `body`: as much of it as has come. `undefined`: it is no such call. */
export function awsRequestIn(head: Head, body: string): AwsRequest | undefined {
  if (head.method !== 'POST') return undefined;
  const [, named] = target.exec(head.headers['x-amz-target'] ?? '') ?? [];
  if (named !== undefined) {
    const valuesOf: AwsRequest['valuesOf'] = (name) => stringsInJson(body, name);
    return {
      service: serviceOf(head),
      operation: named,
      valuesOf,
      entries: () => objectsInJson(body, 'Entries', true),
    };
  }
  if (!needsBody(head)) return undefined;
  const parameters = [...new URLSearchParams(body)];
  const valuesOf: AwsRequest['valuesOf'] = (name) =>
    parameters.flatMap(([key, value]) => (key === name || key.endsWith(`.${name}`) ? value : []));
  const [operation = ''] = valuesOf('Action');
  const entries = (): readonly Entry[] =>
    operation.endsWith('Batch') ? entriesInForm(parameters) : [Object.fromEntries(parameters)];
  return /^\w+$/.test(operation) ? { service: serviceOf(head), operation, valuesOf, entries } : undefined;
}

/** Their keys are like `DeleteMessageBatchRequestEntry.1.Id` or `PublishBatchRequestEntries.member.1.Id`. */
function entriesInForm(parameters: readonly (readonly [string, string])[]): readonly Entry[] {
  const entries = new Map<string, Entry>();
  for (const [key, value] of parameters) {
    const [, at, name = ''] = /^\w+(?:\.member)?\.(\d+)\.(.+)$/.exec(key) ?? [];
    if (at !== undefined) entries.set(at, { ...entries.get(at), [name]: value });
  }
  return [...entries.values()];
}

/** The list with this name. `orItself`: an object without that list stands for itself. */
export function objectsInJson(text: string, name: string, orItself = false): readonly Entry[] {
  try {
    const whole = JSON.parse(text) as Entry;
    const list = whole[name] ?? (orItself ? [whole] : []);
    return Array.isArray(list) ? list.map((one): Entry => Object(one)) : [];
  } catch {
    return [];
  }
}

/** It works on the beginning of a long body too. In the text of a message, the quotes of such a key are escaped. */
export const stringsInJson = (text: string, name: string): readonly string[] =>
  [...text.matchAll(new RegExp(`(?<!\\\\)"${name}"\\s*:\\s*"([^"]*)"`, 'g'))].map(([, value = '']) =>
    value
      .replaceAll('\\/', '/')
      .replace(/\\u([\da-f]{4})/gi, (_, code) => String.fromCharCode(Number.parseInt(code, 16))),
  );

/** `plain`: what it is in HTTP. Whatever aims by that name still finds it. */
export const meaningOfAws = ({ operation }: AwsRequest, plain: RequestMeaning): RequestMeaning => ({
  ...plain,
  name: operation,
  alias: plain.name ?? 'POST /',
  mayWrite: !reads.test(operation),
});
