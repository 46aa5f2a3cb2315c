/** The figures of each link under load, the worst link first. */
import {
  amplificationOf,
  isInner,
  type PerSecond,
  type RoleLink,
  retriesOn,
  sumIn,
  usualSecondsOf,
} from '../../core/evidence/link-load.ts';
import { maxOf } from '../../core/util/extremes.ts';
import type { ReportInput } from '../types.ts';
import { second, type TimeAxis } from './axis.ts';

export interface LinkFigures {
  readonly link: RoleLink;
  /** Both include the connections that failed before their first request. */
  readonly requests: number;
  readonly failed: number;
  readonly retries: PerSecond;
  /** Absent: the run has no time under load before its faults. */
  readonly usualPerSecond: number | undefined;
  /** The highest amplification, as a whole number from 1. It only decides the order. */
  readonly factor: number;
}

const spanSeconds = 5;

export function rankedLinks({ evidence, verdict }: ReportInput, axis: TimeAxis): readonly LinkFigures[] {
  const { linkLoad: load, windows } = evidence;
  if (load === undefined) return [];
  const usual = usualSecondsOf(windows);
  const whole = { from: Math.floor(axis.fromNs / second), to: Math.ceil(axis.toNs / second) };
  const spans = Array.from({ length: Math.ceil((whole.to - whole.from) / spanSeconds) }, (_, at) => ({
    from: whole.from + at * spanSeconds,
    to: whole.from + (at + 1) * spanSeconds,
  }));
  const figuresOf = (link: RoleLink): LinkFigures => {
    const factors = usual && isInner(link) ? spans.map((span) => amplificationOf(link, load, usual, span)) : [];
    return {
      link,
      requests: sumIn(link.requests, whole) + sumIn(link.failedConnects, whole),
      failed: sumIn(link.failed, whole) + sumIn(link.failedConnects, whole),
      retries: usual && isInner(link) ? retriesOn(link, load, usual) : [],
      usualPerSecond: usual && sumIn(link.requests, usual) / (usual.to - usual.from),
      factor: Math.round(maxOf([1, ...factors])),
    };
  };
  // The graph must show the link that the verdict names.
  const named = verdict.checkers['storms']?.evidence.find(({ data }) => data?.['to'] !== undefined)?.data;
  const isNamed = ({ from, to }: RoleLink): boolean => from === named?.['from'] && to === named['to'];
  return load.links
    .map(figuresOf)
    .filter(({ requests }) => requests > 0)
    .sort(
      (a, b) =>
        Number(isNamed(b.link)) - Number(isNamed(a.link)) ||
        Number(isInner(b.link)) - Number(isInner(a.link)) ||
        b.factor - a.factor ||
        b.failed / b.requests - a.failed / a.requests ||
        b.requests - a.requests,
    );
}
