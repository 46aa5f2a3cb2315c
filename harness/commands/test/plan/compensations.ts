/**
 * A write that only a fault causes, such as a refund, is a seam of no journey. So once a trial has shown one, that
 * trial is run again with a second fault there. A storm hits many customers, so it is first repeated for one of them.
 */

import { type Effect, isAmong, lineOf } from '../../../../checkers/effects/index.ts';
import type { PlannedFault } from '../../../../nemesis/index.ts';
import {
  endsNode,
  type PlannedFailure,
  type PlannedTrial,
  type SeenSeam,
  seamName,
  stormKindAt,
  trialsAt,
} from '../../../plan/index.ts';
import type { Run } from '../../../runs/index.ts';
import type { FailurePath, StormPath } from '../../../trials/index.ts';
import type { Entry, Step } from '../coverage/index.ts';
import { addedWritesIn, singleRecordsIn } from './added-writes.ts';
import { entryOf, rowOf } from './seams.ts';
import type { Setting } from './setting.ts';

/** By the name of a failure. */
const nemesisOf: Readonly<Record<string, string>> = {
  'lost-response': 'lost-response',
  'lost-request': 'lost-request',
  'kill-caller': 'kill',
};

const nameOf = (seam: SeenSeam): string => seamName({ ...seam, request: seam.name });

export class Compensations {
  readonly #faults: readonly PlannedFault[];
  /** Many failures lead to the same refund, and one of them is enough to test it. */
  readonly #planned = new Set<string>();
  /** The names of the requests, and the lines of the effects, that a single customer was seen to have. */
  readonly #seen = new Set<string>();

  constructor({ config, isReplay, plan: { faults } }: Run) {
    // Only the schedule of a whole plan has trials in which every try fails.
    const isWhole = isReplay ? faults.some(({ trial = '' }) => /: lost-re\w+s /.test(trial)) : config.isAll;
    this.#faults = isWhole ? faults : [];
  }

  /** Would a single customer who causes this write, or leaves this effect, show something new? */
  readonly isNew = (name: string): boolean => this.#faults.length > 0 && !this.#seen.has(name);

  entriesAfter({ trial: first, learned, seams, effects }: FailurePath, setting: Setting): readonly Entry[] {
    const { instance } = setting;
    const [only, second] = first.planned;
    if (only === undefined || second !== undefined || this.#faults.length === 0) return [];
    for (const name of [...seams.map(nameOf), ...effects.map(lineOf)]) this.#seen.add(name);
    const states = learned.states.map((state) => comparedIn(state, setting));
    const added = addedWritesIn({
      seams,
      effects: comparedIn(effects, setting),
      usual: { seams: [...learned.seams, ...learned.unsteady], states },
      hasRestarted: endsNode(only.kind),
    }).filter(({ seam, id }) => instance.nodesOf(seam.from) > 0 && !this.#planned.has(id));
    for (const { id } of added) this.#planned.add(id);
    const compensations = singleRecordsIn(effects, learned.states.flat(), (some) => comparedIn(some, setting));
    return trialsAt(first.journey, added.length > 0 ? seams : [], instance.nodesOf, { first }).flatMap((pair) => {
      const { kind, seam } = pair.planned[1] as PlannedFailure;
      const fault = this.#faults.find(({ nemesis }) => nemesis === nemesisOf[kind.name]);
      const write = added.find((one) => one.seam === seam);
      if (!fault || !write || (write.isOnlyNoted && kind.name !== 'lost-response')) return [];
      return entryOf({ ...pair, compensations }, learned, fault, setting);
    });
  }

  /** The same failure for one customer, at the request where it has met a customer who has then left the usual path. */
  entriesAfterStorm({ trial, options: { to, how } }: Step, customers: readonly StormPath[], setting: Setting): Entry[] {
    const fault = this.#faults.find(({ nemesis }) => nemesis === 'lost-request');
    if (trial === undefined || fault === undefined) return [];
    const entries = customers.flatMap(({ learned, effects, writes, failedAt }): Entry | [] => {
      const [own, usual] = [comparedIn(effects, setting), comparedIn(learned.states.flat(), setting)];
      const news = [...writes, ...own.filter((one) => !isAmong(one, usual)).map(lineOf)];
      const calls = learned.seams.filter((one) => one.to === to && one.view && setting.instance.nodesOf(one.from) > 0);
      const seam = calls.find((one) => nameOf(one) === failedAt) ?? calls.find(({ isPoll }) => !isPoll);
      if (seam === undefined || !news.some(this.isNew)) return [];
      for (const name of news) this.#seen.add(name);
      const { nemesis, options } = fault;
      const kind = stormKindAt(seam, how === 'stall');
      const name = `${trial.name} + ${kind.name} ${seamName(seam)}`;
      const { from, request } = seam;
      const ends = { from, to: seam.to, request };
      const alone: PlannedTrial = {
        name,
        journey: learned.name,
        failures: [{ failure: kind.name, seam: ends, inWords: kind.inWords({ ...ends, request: rowOf(seam) }) }],
        planned: [{ kind, seam, nemesis: { name: nemesis, covers: () => true, silenceMs: 0, isById: false } }],
        tier: 'reduced',
        rank: 0,
        compensations: [],
      };
      return { name, nemesis, options, seam: rowOf(seam), trial: alone };
    });
    return [...new Map(entries.map((entry) => [entry.name, entry])).values()];
  }
}

/** The usual states were learned before a trial showed, say, that a column holds a fencing token. */
const comparedIn = (effects: readonly Effect[], { context }: Setting): readonly Effect[] =>
  context.oracle.withoutSuspects(effects, [...context.changeLog.noise.bookkeeping]);
