/** The official SDKs of S3 for Node.js and Python, with SeaweedFS as a node and with a stand-in behind TLS. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { explored } from './test-support/explored.ts';
import { hasPythonModule, lacking } from './test-support/needs.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';

const advice = '`scripts/install-programs.sh deep` installs it into /opt/seamproof-tests';
const isOnPath = (program: string): boolean =>
  (process.env['PATH'] ?? '').split(path.delimiter).some((folder) => existsSync(path.join(folder, program)));
const hasServer = hasOwnNetworksAnd() && (isOnPath('weed') || lacking('tests with SeaweedFS', advice));
const hasNodeSdk =
  existsSync('/opt/seamproof-tests/node_modules/@aws-sdk') || lacking('tests with the AWS SDK for Node.js', advice);

async function expectObjects(command: string): Promise<void> {
  const { verdict, summary, endings, trials, questions } = await explored({
    target: path.join(import.meta.dirname, 'objects/target.ts'),
    targetOption: `API=${command}`,
    only: ['error', 'lost-response'].map((failure) => `publish: ${failure} api>s3 PUT /files/:id/plain`),
  });
  expect(verdict, summary).toBe('invalid');
  expect(questions ?? []).toEqual([]);
  // Where only the response is lost, the object is there.
  expect(trials.filter(({ status }) => status === 'made')).toHaveLength(2);
  expect(endings).toMatchObject([
    {
      kind: 'lost',
      trial: 'publish: error api>s3 PUT /files/:id/plain',
      without: ['s3/files key=$release/plain size=1'],
      with: [],
      same: [
        'files.s3.cloud.example/files key=$release/mirrored size=600',
        's3/files key=$release/copied size=5',
        's3/files key=$release/hosted size=3',
        's3/files key=$release/parts size=6000000',
        's3/files key=$release/presigned size=4',
        's3/files key=$release/streamed size=70000',
      ],
    },
  ]);
}

it.runIf(hasServer && hasNodeSdk)('reads the objects that the SDK for Node.js writes', () =>
  expectObjects('node service.mjs'),
);

it.runIf(hasServer && hasPythonModule('boto3'))('reads the objects that boto3 writes', () =>
  expectObjects('python3 service.py'),
);
