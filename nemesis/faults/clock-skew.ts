/**
 * Makes the clocks of nodes wrong: steps the wall clock, and changes the rate of both clocks. Only the nodes see this;
 * the machine's clocks stay right. The fault finds targets that decide by wall-clock time which node may act. Wall
 * clocks can show any time, so a lease must rely on monotonic clocks, and assume of them only that their rates are
 * nearly the same.
 */

import * as facts from '../../core/evidence/facts.ts';
import type { FaultRecord } from '../../core/evidence/index.ts';
import { type ClockReading, drift, readClock } from '../clock-reading.ts';
import { type FaultRecorder, startRecording } from '../fault-recorder.ts';
import type { Nemesis, NemesisContext, PlannedFault } from '../nemesis.ts';
import { requireMachine, requireSwitch, statesOf, whileBroken } from '../node-faults.ts';
import { millisecondsOf, readOptions } from '../options.ts';
import { chooseNodes, targetOptions } from '../targets.ts';
import { waitFor } from '../wait.ts';

const options = {
  ...targetOptions,
  offsetMs: { default: 10_000, description: 'how far the wall clock is stepped, milliseconds; negative steps it back' },
  wallRate: { default: 1, description: 'rate of the wall clock after the step: 1 is right, 0 stands still' },
  monotonicRate: {
    default: 1,
    description: 'rate of the monotonic clock: 1 is right; leases tolerate an error of at most 1 %',
  },
  durationMs: { default: 6000, description: 'how long the clocks stay wrong, milliseconds' },
} as const;

const rightClock = { offsetMs: 0, wallRate: 1, monotonicRate: 1 };

export const clockSkew: Nemesis = {
  name: 'clock-skew',
  description: 'Makes the clocks of nodes wrong for a while: steps them, or lets them run too slow or too fast.',
  provenBy: "the nodes' own clocks, read before, during and after the fault",
  options,
  needsNodeFaults: true,
  breaks: 'clock',
  colour: '#6366f1',
  typicalDurationMs: (_target, given) => millisecondsOf(given, 'durationMs', options.durationMs) + 1500,
  inject: (fault, context, signal) =>
    (context.target.nodeFaults === undefined ? setClocks : breakClocks)(fault, context, signal),
};

/** A node notices its new clock after up to a second, and the header `Date` counts whole seconds. */
const shownWithinMs = 2500;
/** How long to ask a node for its clock until it shows the new time. */
const noticedWithinMs = 15_000;

/**
 * Works for programs that ask the C library for the time. Others don't notice, so each node must show that its clock is
 * wrong.
 */
async function setClocks(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const { offsetMs, wallRate, monotonicRate, durationMs, ...choice } = readOptions(fault, options);
  if (wallRate !== 1 || monotonicRate !== 1)
    throw new Error(
      `${fault.nemesis}: only a target with \`nodeFaults\` can have clocks with another rate; leave out wallRate and monotonicRate`,
    );
  if (Math.abs(offsetMs) <= 2 * shownWithinMs)
    throw new Error(
      `${fault.nemesis}: offsetMs=${offsetMs} can't be proven from outside; expected more than ${2 * shownWithinMs}, or less than -${2 * shownWithinMs}`,
    );
  const clocks = requireMachine(fault, 'clocks', context);
  const recorder = startRecording(fault, context);
  const nodes = await chooseNodes(fault, choice, context, signal);
  recorder.hit(...nodes);
  /** Waits until the clock of each node is ahead by this much, and says what it showed last. */
  const prove = async (aheadMs: number, claimOf: (node: string) => string): Promise<void> => {
    await Promise.all(
      nodes.map(async (node) => {
        let detail = 'the node shows no clock';
        const read = async (): Promise<true | undefined> => {
          const shown = await context.target.clockOf(node, new AbortController().signal);
          if (shown === undefined) return undefined;
          const ms = shown - Date.now();
          detail = `${Math.round(ms / 1000)} s ahead of the machine's clock`;
          return Math.abs(ms - aheadMs) <= shownWithinMs ? true : undefined;
        };
        recorder.prove(
          claimOf(node),
          (await waitFor(context, read, noticedWithinMs, new AbortController().signal)) === true,
          detail,
        );
      }),
    );
  };
  try {
    for (const node of nodes) clocks.set(node, offsetMs);
    context.note(`${nodes.join(', ')}: wall clock stepped by ${offsetMs} ms`);
    await Promise.all([
      prove(offsetMs, (node) => `the clock of ${node} was wrong by ${offsetMs} ms`),
      context.sleep(durationMs, signal).catch(() => undefined),
    ]);
  } finally {
    for (const node of nodes) clocks.set(node, 0);
  }
  await prove(0, (node) => `the clock of ${node} was right again afterwards`);
  return recorder.close(facts.clockSkew, { nodes: [...nodes], durationMs, offsetMs, wallRate, monotonicRate });
}

type Options = ReturnType<typeof readOptions<typeof options>>;
type ClockFault = Pick<Options, 'offsetMs' | 'wallRate' | 'monotonicRate'>;

async function breakClocks(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const { offsetMs, wallRate, monotonicRate, durationMs, ...choice } = readOptions(fault, options);
  const clockFault: ClockFault = { offsetMs, wallRate, monotonicRate };
  const recorder = startRecording(fault, context);
  const nodes = await chooseNodes(fault, choice, context, signal);
  recorder.hit(...nodes);
  const faults = requireSwitch(fault, context);
  const read = async (): Promise<ReadonlyMap<string, ClockReading | undefined>> =>
    new Map(await Promise.all(nodes.map(async (node) => [node, await readClock(node, faults, context)] as const)));
  const before = await read();
  const switched = { fault, nodes, change: { clock: clockFault }, healing: { clock: rightClock } };
  await whileBroken(switched, context, signal, async () => {
    const first = await read();
    context.note(
      `${nodes.join(', ')}: wall clock stepped by ${offsetMs} ms, rates ${wallRate} (wall) and ${monotonicRate} (monotonic)`,
    );
    await context.sleep(durationMs, signal).catch(() => undefined);
    const last = await read();
    await statesOf(fault, nodes, (state) => state.faults.clock.offsetMs === offsetMs, recorder, context);
    for (const node of nodes)
      proveSkew(node, clockFault, [before.get(node), first.get(node), last.get(node)], recorder);
  });
  const after = await read();
  for (const node of nodes) {
    const error = drift(before.get(node), after.get(node), 'wallMs');
    recorder.prove(
      `the wall clock of ${node} was right again afterwards`,
      error !== undefined && Math.abs(error.ms) <= error.withinMs,
      error === undefined ? 'it could not be read' : `${Math.round(error.ms)} ms off`,
    );
  }
  return recorder.close(facts.clockSkew, { nodes, durationMs, ...clockFault });
}

/**
 * Proves each error by the node's own clocks. An error that is no larger than what the readings allow for is not
 * proven.
 */
function proveSkew(
  node: string,
  { offsetMs, wallRate, monotonicRate }: ClockFault,
  [before, first, last]: readonly (ClockReading | undefined)[],
  recorder: FaultRecorder,
): void {
  const step = drift(before, first, 'wallMs');
  // The clock already ran at its new rate between the step and the reading.
  const errorMs = (step?.withinMs ?? 0) * (1 + Math.abs(wallRate - 1)) * 2;
  if (offsetMs !== 0) {
    recorder.prove(
      `the wall clock of ${node} was stepped by ${offsetMs} ms`,
      step !== undefined && Math.abs(step.ms - offsetMs) <= errorMs && Math.abs(offsetMs) > 2 * errorMs,
      step === undefined ? 'it could not be read' : `${Math.round(step.ms)} ms, ± ${Math.round(errorMs)} ms`,
    );
  }
  for (const [clock, word, rate] of [
    ['wallMs', 'wall', wallRate],
    ['monotonicMs', 'monotonic', monotonicRate],
  ] as const) {
    if (rate === 1) continue;
    const gained = drift(first, last, clock);
    const wantedMs = gained === undefined ? 0 : (rate - 1) * gained.elapsedMs;
    const withinMs = (gained?.withinMs ?? 0) * (1 + Math.abs(rate - 1));
    recorder.prove(
      `the ${word} clock of ${node} ran at ${rate} times its normal rate`,
      gained !== undefined && Math.abs(gained.ms - wantedMs) <= withinMs && Math.abs(wantedMs) > 2 * withinMs,
      gained === undefined
        ? 'it could not be read'
        : `${Math.round(gained.ms)} ms gained in ${Math.round(gained.elapsedMs)} ms`,
    );
  }
  if (offsetMs === 0 && wallRate === 1 && monotonicRate === 1) recorder.prove(`the clock of ${node} was wrong`, false);
}
