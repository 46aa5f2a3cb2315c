import { expect, describe as group, it } from 'vitest';
import type { Diagnosis } from '../doctor/index.ts';
import { examineNode } from '../doctor/machine.ts';
import { describe } from './doctor.ts';

const diagnosis: Diagnosis = {
  machine: [{ subject: 'Node.js', state: 'good', detail: 'version 20.20.2' }],
  kernel: [{ subject: 'netem', state: 'limited', detail: 'tc netem does not work here' }],
  drivers: [
    {
      driver: 'local',
      usable: true,
      findings: [{ subject: 'local', state: 'good', detail: 'processes of this machine' }],
    },
    {
      driver: 'docker',
      usable: false,
      findings: [{ subject: 'docker', state: 'bad', detail: 'no response', advice: 'start it' }],
    },
  ],
  nemeses: [
    { name: 'pause-leader', drivers: { local: true, docker: false } },
    { name: 'disk-full', drivers: { local: false, docker: false } },
  ],
};

group('harness doctor', () => {
  it('shows which faults a driver lacks, and why a driver does not work and what to do', () => {
    const text = describe(diagnosis, true);
    expect(text).toContain('✓ local, with all faults but disk-full\n');
    expect(text).toMatch(/\nReady\..*\n$/);
    expect(text).toContain('✗ docker: no response\n        try  start it');
    expect(text).toContain('~ netem: tc netem does not work here');
  });

  it('finds out whether Node.js is too old', () => {
    expect([examineNode('24.18.3'), examineNode('26.0.0'), examineNode('27.1.0')].map(({ state }) => state)).toEqual([
      'bad',
      'good',
      'good',
    ]);
  });
});
