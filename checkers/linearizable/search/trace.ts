/**
 * The steps that led to a configuration, as a persistent linked list, newest first. Configurations with the same
 * earlier steps share that part of the list. Only searches for evidence record traces.
 */
export interface Trace {
  readonly operation: number;
  /**
   * - `applied`: the operation took effect after all earlier steps.
   * - `hidden`: it took effect just before the last overwrite, after other operations that are hidden there.
   * - `explained`: its result is explained here. It takes effect here, unless another step of the trace applies or
   *   hides it.
   * - `explained-hidden`: the same, just before the last overwrite.
   */
  readonly how: 'applied' | 'hidden' | 'explained' | 'explained-hidden';
  readonly overwrites: boolean;
  readonly previous: Trace | undefined;
}

/** The operations of a trace, in the order in which they take effect. */
export function linearization(newest: Trace | undefined): number[] {
  const steps: Trace[] = [];
  for (let trace = newest; trace !== undefined; trace = trace.previous) steps.push(trace);
  steps.reverse();
  const settled = new Set(
    steps.filter((step) => step.how === 'applied' || step.how === 'hidden').map((step) => step.operation),
  );
  const order: number[] = [];
  let lastOverwrite = 0;
  for (const { operation, how, overwrites } of steps) {
    if ((how === 'explained' || how === 'explained-hidden') && settled.has(operation)) continue;
    settled.add(operation);
    if (how === 'applied' || how === 'explained') {
      if (overwrites && how === 'applied') lastOverwrite = order.length;
      order.push(operation);
    } else {
      order.splice(lastOverwrite, 0, operation);
      lastOverwrite++;
    }
  }
  return order;
}
