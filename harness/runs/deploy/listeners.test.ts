import { describe, expect, it } from 'vitest';
import { refuseUnlistedPort, wrongPlaceOf } from './listeners.ts';

/** Services that all listen at these addresses. Clients call `api`, and `listed` and `broker` list their port. */
function optionsOf(...addresses: readonly string[]) {
  const listeners = addresses.map((one) => one.split(':')).map(([host, port]) => ({ host, port: Number(port) }));
  const remarks: string[] = [];
  const options = {
    driver: { prepare: undefined, addresses: { listenersOf: () => listeners } },
    target: { clientRole: 'api', ports: { listed: { port: 80 }, broker: { port: 80, protocol: 'amqp' } } },
    lives: new Map(['api', 'listed', 'broker', 'worker'].map((role) => [role, {}])),
    remark: (text: string) => void remarks.push(text),
  } as unknown as Parameters<typeof refuseUnlistedPort>[0];
  return { options, remarks };
}
const node = (name: string) => ({ name, role: name });

describe('a service that is called at port 80', () => {
  it.each([
    ['listed', ['0.0.0.0:81', '127.0.0.1:9'], /^it listens on port 81, not on 80; .*replace 80 by 81/],
    ['listed', ['127.0.0.1:80', '0.0.0.0:9'], /^it listens only on localhost:80.*; make listed listen on 0.0.0.0:80 /],
    ['api', ['127.0.0.1:81'], /listen on 0.0.0.0:81.*add `expose: \[81\]` to api/],
    ['worker', ['0.0.0.0:81'], /^it listens on port 81; add `expose: \[81\]` to worker/],
    ['worker', ['127.0.0.1:9229'], /^$/],
    ['listed', ['0.0.0.0:80', '0.0.0.0:81'], /^$/],
    ['listed', [], /^$/],
    ['broker', ['0.0.0.0:4369'], /^$/],
  ])('is told where it listens: %s at %j', (name, addresses, text) => {
    const wrong = wrongPlaceOf(optionsOf(...addresses).options, node(name), 80);
    expect(Object.values(wrong ?? {}).join('; ')).toMatch(text);
  });

  it('by clients, and lists no port, is refused only if it listens elsewhere', () => {
    expect(() => refuseUnlistedPort(optionsOf('0.0.0.0:81').options, node('api'), 80)).toThrow('on port 81, not on 80');
    const [right, deaf] = [optionsOf('0.0.0.0:80'), optionsOf()];
    for (const { options } of [right, deaf]) refuseUnlistedPort(options, node('api'), 80);
    expect([right.remarks, deaf.remarks]).toEqual([[], [expect.stringContaining('`expose: [80]`')]]);
  });
});

describe('an application outside a compose file', () => {
  it("is not taken to listen at the harness's ports in its network", () => {
    const loopback = [
      { port: 5432, to: 'db' },
      { port: 8000, to: 'left-out' },
    ];
    const hostsOf = () =>
      new Map([
        ['listed', { loopback }],
        ['db', { loopback: [] }],
      ]);
    const reasonFor = (...addresses: readonly string[]): string | undefined => {
      const { options } = optionsOf('127.0.0.1:5432', ...addresses);
      const target = { ...options.target, project: { hostsOf, application: {} } as never };
      return wrongPlaceOf({ ...options, target }, node('listed'), 80)?.reason;
    };
    expect([reasonFor(), reasonFor('127.0.0.1:8000')]).toEqual([undefined, 'it listens on port 8000, not on 80']);
  });
});
