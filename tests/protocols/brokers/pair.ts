/** A careless and a careful consumer of `set-service.mjs`, under one lost acknowledgement. */
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { deep } from '../../test-support/cases.ts';
import { expectVerdicts } from '../../test-support/real-systems.ts';
import { readTrafficOf, temporaryDirectory } from '../../test-support/whole-run.ts';

/** `names`: of the publish, the delivery and the ack. */
export function itTellsConsumersApart(target: URL, names: readonly string[]): void {
  it.each([['careless', 'invalid'], ...(deep ? [['careful', 'valid']] : [])])(
    'a %s consumer is %s when an acknowledgement is lost',
    async (consumer, verdict) => {
      const directory = temporaryDirectory();
      onTestFinished(directory.remove);
      const load = '--workload set --rate 20 --time 6 --nemesis redelivery';
      const flags = `--target ${fileURLToPath(target)} ${load} --target-option CONSUMER=${consumer}`;
      const run = await expectVerdicts(directory.path, flags, { verdict, set: verdict, efficacy: 'valid' });
      const traffic = readTrafficOf(run.report().runDirectory);
      expect(traffic.map(({ name }) => name)).toEqual(expect.arrayContaining([...names]));
    },
  );
}
