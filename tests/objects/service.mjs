// Writes objects in each way that the SDK has. Its mistake: it tells of success even if `plain` could not be written.
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { Readable } from 'node:stream';

const load = createRequire('/opt/seamproof-tests/');
const { S3, PutObjectCommand } = load('@aws-sdk/client-s3');
const { Upload } = load('@aws-sdk/lib-storage');
const { getSignedUrl } = load('@aws-sdk/s3-request-presigner');

const settings = { region: 'us-east-1', endpoint: 'http://s3:8333', maxAttempts: 1 };
const s3 = new S3({ ...settings, forcePathStyle: true });
const byHost = new S3({ ...settings, requestChecksumCalculation: 'WHEN_REQUIRED' });
const outside = new S3({ ...settings, endpoint: 'https://s3.cloud.example' });
const Bucket = 'files';

async function publish(id) {
  const at = (name) => ({ Bucket, Key: `${id}/${name}` });
  const stream = (size) => ({ Body: Readable.from([Buffer.alloc(size)]), ContentLength: size });
  await s3.putObject({ ...at('plain'), Body: 'a' }).catch(() => undefined);
  await s3.putObject({ ...at('streamed'), ...stream(70_000) });
  await byHost.putObject({ ...at('hosted'), Body: 'abc' });
  await fetch(await getSignedUrl(byHost, new PutObjectCommand(at('presigned'))), { method: 'PUT', body: 'abcd' });
  await new Upload({ client: s3, params: { ...at('parts'), Body: Buffer.alloc(6_000_000) } }).done();
  for (const name of ['draft', 'a&b', 'c d']) await s3.putObject({ ...at(name), Body: 'abcde' });
  await s3.copyObject({ ...at('copied'), CopySource: `${Bucket}/${id}/c%20d` });
  await s3.putObjectTagging({ ...at('copied'), Tagging: { TagSet: [{ Key: 'state', Value: 'final' }] } });
  await s3.deleteObject(at('draft'));
  await byHost.deleteObjects({ Bucket, Delete: { Objects: ['a&b', 'c d'].map((name) => ({ Key: at(name).Key })) } });
  await outside.putObject({ ...at('mirrored'), ...stream(600) });
}

// The server listens before it can store anything.
for (;;) {
  await s3.createBucket({ Bucket }).catch(() => undefined);
  if (await s3.putObject({ Bucket, Key: 'probe', Body: 'a' }).catch(() => undefined)) break;
  await new Promise((resolve) => setTimeout(resolve, 200));
}

createServer(async (request, response) => {
  if (request.method !== 'POST') return response.end();
  const status = await publish(request.url.slice(1)).then(
    () => 201,
    (error) => console.error(error) ?? 503,
  );
  response.writeHead(status).end();
}).listen(8080);
