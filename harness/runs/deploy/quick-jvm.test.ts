import { expect, it, onTestFinished, vi } from 'vitest';
import { withQuickJvm } from './quick-jvm.ts';
import type { SpecOf } from './start-in-order.ts';

const asGiven = ((_node, command) => command({} as never)) as SpecOf;
const quick = '-XX:TieredStopAtLevel=1';

it.each([
  ["exec 'java' '-jar' 'a.jar'", {}, true, quick],
  ['exec java -jar a.jar', { JAVA_TOOL_OPTIONS: '-XX:TieredStopAtLevel=4' }, true, `${quick} -XX:TieredStopAtLevel=4`],
  ['exec java -jar a.jar', {}, false, undefined],
  ['exec node javascript/main.js', {}, true, undefined],
])(
  'gives only a JVM in a plan the quick compiler, ahead of its own options: %s %o %s',
  (script, env, hasPlan, wanted) => {
    vi.stubEnv('JAVA_TOOL_OPTIONS', undefined);
    onTestFinished(() => void vi.unstubAllEnvs());
    const specOf = withQuickJvm(asGiven, { awaitsSilent: hasPlan, lives: new Map([['api', {}]]), target: {} } as never);
    const spec = specOf({ name: 'api', role: 'api' }, () => ({ argv: ['sh', '-c', script], env }));
    expect(spec?.env?.['JAVA_TOOL_OPTIONS']).toBe(wanted);
  },
);
