import { describe, expect, it } from 'vitest';
import type { NodeState } from '../../../drivers/index.ts';
import { createRemarks } from '../remarks.ts';
import { startAllNodes } from './start-all-nodes.ts';

function cluster(
  states: Readonly<Record<string, NodeState>>,
  failing: { readonly restart?: true; readonly healthy?: true } = {},
) {
  const now: Record<string, NodeState> = { ...states };
  const remarks = createRemarks(() => undefined);
  const driver = {
    status: async (node: string) => ({ state: now[node] ?? ('absent' as const) }),
    resume: async (node: string) => {
      now[node] = 'running';
    },
    restart: async (node: string) => {
      if (failing.restart === true) throw new Error('its port is taken');
      now[node] = 'running';
    },
  };
  const healthy = async () => {
    if (failing.healthy === true) throw new Error('order-1 was not ready');
  };
  const allNodesUp = startAllNodes({
    after: 'the load',
    nodes: Object.keys(states),
    driver,
    healthy,
    remarks,
    comesBack: (node) => node === 'worker',
  });
  return { allNodesUp, now, remarks: () => remarks.all };
}

describe('startAllNodes', () => {
  it('does nothing to nodes that run, and adds no remark', async () => {
    const { allNodesUp, remarks } = cluster({ 'order-1': 'running', 'order-2': 'running' });
    expect(await allNodesUp).toBe(true);
    expect(remarks()).toEqual([]);
  });

  it('leaves a node to its restart policy', async () => {
    const { allNodesUp, now, remarks } = cluster({ worker: 'exited' });
    expect([await allNodesUp, now, remarks()]).toEqual([true, { worker: 'exited' }, []]);
  });

  it('resumes a node that a fault left paused, starts a node that is down, and adds a remark for each', async () => {
    const { allNodesUp, now, remarks } = cluster({ 'order-1': 'paused', 'order-2': 'exited', 'order-3': 'running' });
    expect(await allNodesUp).toBe(true);
    expect(now).toEqual({ 'order-1': 'running', 'order-2': 'running', 'order-3': 'running' });
    expect(remarks()).toEqual([
      { text: 'order-1 was still paused after the load; the harness resumed it', preventsValid: true },
      { text: 'order-2 was down after the load; the harness started it again', preventsValid: true },
    ]);
  });

  it('resolves with false when a node cannot be started', async () => {
    const { allNodesUp, remarks } = cluster({ 'order-1': 'exited' }, { restart: true });
    expect(await allNodesUp).toBe(false);
    expect(remarks()).toContainEqual({
      text: 'order-1 could not be started again: its port is taken',
      preventsValid: true,
    });
  });

  it('resolves with false when a node runs but is not ready', async () => {
    const { allNodesUp, remarks } = cluster({ 'order-1': 'running' }, { healthy: true });
    expect(await allNodesUp).toBe(false);
    expect(remarks()).toEqual([{ text: 'after the load, order-1 was not ready', preventsValid: true }]);
  });
});
