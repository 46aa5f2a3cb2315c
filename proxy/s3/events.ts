/** Tells from a request of S3 and its response what the server has done. */
import type { Content, ObjectEvent } from '../../core/contracts/objects.ts';
import type { S3Request } from './request.ts';

export interface S3Exchange {
  /** Of the request's body, without its framing. */
  readonly size: number;
  /** The body of a request that `listsInXml`, unless it was too long. */
  readonly asked: string | undefined;
  readonly status: number | undefined;
  /** The body of a response that `hasXmlResult`, if it has come in full. */
  readonly result: string | undefined;
}

export const listsInXml = ({ operation }: S3Request): boolean =>
  operation === 'complete' || operation === 'delete-many';

/** The server sends 200 before it does the work, so only the body tells of a failure. */
export const hasXmlResult = (request: S3Request): boolean => listsInXml(request) || request.source !== undefined;

/** Of a request that was forwarded in full. */
export function eventsOf(request: S3Request, exchange: S3Exchange): readonly ObjectEvent[] {
  const { operation, object, query } = request;
  const { asked, status = 500, result } = exchange;
  // A version that is named may not be the current one.
  const isOfVersion = query.has('versionId');
  if (operation === 'read') {
    const tells = !isOfVersion && (status < 300 || status === 404);
    return tells ? [{ does: 'read', object, isThere: status !== 404 }] : [];
  }
  if (operation === 'prepare' || (status >= 300 && status < 500)) return [];
  const errors = elementsIn(result ?? '', 'Error');
  const isInDoubt = status >= 500 || (hasXmlResult(request) && result === undefined);
  if (operation === 'delete-many') return deletionsIn(asked ?? '', errors, object, isInDoubt);
  if (errors.length > 0 && !isInDoubt) return [];
  const upload = query.get('uploadId') ?? '';
  const content = contentOf(request, exchange.size);
  switch (operation) {
    case 'put':
      return createsBucket(request, exchange) ? [] : [{ does: 'put', object, content, isInDoubt }];
    case 'put-part':
      return [{ does: 'put-part', object, upload, part: Number(query.get('partNumber')), content }];
    case 'complete': {
      const parts = asked === undefined ? undefined : elementsIn(asked, 'PartNumber').map(Number);
      return [{ does: 'complete', object, upload, parts, isInDoubt }];
    }
    case 'delete':
      return [{ does: 'delete', object, isInDoubt: isInDoubt || isOfVersion }];
  }
}

function contentOf({ source, rangeBytes }: S3Request, size: number): Content {
  if (rangeBytes !== undefined) return { size: rangeBytes };
  return source === undefined ? { size } : { source };
}

/** With a bucket in the host that was not recognised, `PUT /name` writes an object. Its body tells them apart. */
function createsBucket({ object, source }: S3Request, { size, asked = '' }: S3Exchange): boolean {
  const hasContent = source !== undefined || (size > 0 && !asked.includes('<CreateBucketConfiguration'));
  return !hasContent && !/\/./.test(object);
}

function deletionsIn(asked: string, errors: readonly string[], prefix: string, isInDoubt: boolean): ObjectEvent[] {
  const keyIn = (xml: string): string => unescaped(elementsIn(xml, 'Key')[0] ?? '');
  const kept = new Set(errors.map(keyIn));
  // An error without a key is that of the whole request.
  if (kept.has('') && !isInDoubt) return [];
  return elementsIn(asked, 'Object')
    .filter((entry) => !kept.has(keyIn(entry)))
    .map((entry) => ({
      does: 'delete',
      object: prefix + keyIn(entry),
      isInDoubt: isInDoubt || entry.includes('<VersionId>'),
    }));
}

/** The contents of these elements. None of them nests in itself. */
function elementsIn(xml: string, name: string): readonly string[] {
  const [, ...opened] = xml.split(new RegExp(`<${name}(?:\\s[^<>]*)?>`));
  return opened.map((rest) => rest.split(`</${name}>`, 1).join());
}

const entities: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };

const unescaped = (text: string): string =>
  text.replace(/&(?:(\w+)|#(\d{1,6}|x[\da-fA-F]{1,5}));/g, (all, name?: string, code?: string) =>
    name === undefined ? String.fromCodePoint(Number(`0${code}`)) : (entities[name] ?? all),
  );
