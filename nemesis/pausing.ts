/** Pauses nodes and resumes them. They are resumed even if something fails in between. */
import type { OutageContext } from './outage.ts';

/** Proves both. `onPaused` is called once all nodes stand still. */
export async function pauseNodes(
  nodes: readonly string[],
  durationMs: number,
  { recorder, context, signal }: OutageContext,
  onPaused?: () => void,
): Promise<void> {
  const { driver } = context;
  const stateOf = async (node: string): Promise<string> => (await driver.status(node)).state;
  try {
    for (const node of nodes) {
      await driver.pause(node);
      recorder.hit(node);
      const state = await stateOf(node);
      recorder.prove(`${node} was paused`, state === 'paused', `state: ${state}`);
    }
    onPaused?.();
    context.note(`${nodes.join(', ')} paused`);
    await context.sleep(durationMs, signal).catch(() => undefined);
    for (const node of nodes) {
      const state = await stateOf(node);
      recorder.prove(`${node} stayed paused until it was resumed`, state === 'paused', `state: ${state}`);
    }
  } finally {
    await Promise.all(nodes.map((node) => driver.resume(node)));
  }
  for (const node of nodes) {
    const state = await stateOf(node);
    recorder.prove(`${node} was running after it was resumed`, state === 'running', `state: ${state}`);
  }
}
