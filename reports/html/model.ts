/**
 * Data that several sections of the report need, calculated once: the story, the client operations, the time span and
 * the faults.
 */
import { second, type TimeAxis, timeAxis } from '../aggregate/axis.ts';
import { type LinkFigures, rankedLinks } from '../aggregate/links.ts';
import { type ClientOperations, clientOperations } from '../aggregate/operations.ts';
import { faultName, type Rules, type RunStory, stormName, tellRun } from '../story/index.ts';
import type { ReportInput } from '../types.ts';
import type { Frame } from './lanes/frame.ts';

export interface ReportModel {
  readonly input: ReportInput;
  readonly story: RunStory;
  readonly operations: ClientOperations;
  /** The worst first. */
  readonly links: readonly LinkFigures[];
  /** `undefined` for a run without any events. It has no graphs over time. */
  readonly time: { readonly axis: TimeAxis; readonly frame: Frame } | undefined;
}

const maxBins = 160;

export function reportModel(input: ReportInput, rules: Rules): ReportModel {
  const { evidence } = input;
  const axis = timeAxis(evidence, maxBins);
  return {
    input,
    story: tellRun(input, rules),
    operations: clientOperations(evidence.history),
    links: axis === undefined ? [] : rankedLinks(input, axis),
    time: axis && { axis, frame: frameOf(input, axis.fromNs / second, axis.toNs / second) },
  };
}

/** Sorted by start. A fault that was never healed lasts until the end of the run. */
export function frameOf({ evidence }: Pick<ReportInput, 'evidence'>, from: number, to: number): Frame {
  const faults = [...evidence.faults].sort((a, b) => a.startedAt - b.startedAt);
  return {
    from,
    to,
    faults: faults.map((fault) => ({
      name: faultName(fault),
      nemesis: fault.nemesis,
      label: stormName(fault),
      targets: fault.targets,
      from: fault.startedAt / second,
      to: Math.max(fault.startedAt, fault.healedAt ?? to * second) / second,
    })),
  };
}
