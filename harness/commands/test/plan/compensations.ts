/**
 * A call or a publish that only a failure causes, such as a refund, is a seam of no journey. So once a trial has shown
 * one, that trial is run again with a second fault there: its response is lost, or its sender is killed behind it.
 */

import { countOf, type Effect, isAmong, isNewRecord, lineOf } from '../../../../checkers/effects/index.ts';
import type { PlannedFault } from '../../../../nemesis/index.ts';
import type { Learned } from '../../../learn/index.ts';
import { type PlannedFailure, type SeenSeam, traitsOf, trialsAt } from '../../../plan/index.ts';
import type { Run } from '../../../runs/index.ts';
import type { FailurePath } from '../../../trials/index.ts';
import type { Entry } from '../coverage/index.ts';
import { entryOf, rowOf } from './seams.ts';
import type { Setting } from './setting.ts';

/** By the name of a failure. */
const nemesisOf: Readonly<Record<string, string>> = { 'lost-response': 'lost-response', 'kill-caller': 'kill' };

const nameOf = ({ from, to, name }: SeenSeam): string => `${from}>${to} ${name}`;

export class Compensations {
  readonly #faults: readonly PlannedFault[];
  /** Many failures lead to the same refund, and one of them is enough to test it. */
  readonly #known = new Set<string>();

  constructor({ config, isReplay, plan: { faults } }: Run) {
    // Only the schedule of a whole plan has trials in which every try fails.
    const isWhole = isReplay ? faults.some(({ trial = '' }) => /: lost-re\w+s /.test(trial)) : config.isAll;
    this.#faults = isWhole ? faults : [];
  }

  /** `notice`: is told of those that get no fault. */
  entriesAfter(
    { trial: first, learned, seams, effects }: FailurePath,
    setting: Setting,
    notice: (text: string) => void,
  ): readonly Entry[] {
    const { instance } = setting;
    if (first.planned.length !== 1 || this.#faults.length === 0) return [];
    const usual = new Set([...learned.seams, ...learned.unsteady].map(nameOf));
    const opened = seams.filter(
      (seam) =>
        seam.occurrence === 1 &&
        instance.nodesOf(seam.from) > 0 &&
        ['call', 'publish'].includes(traitsOf(seam, seams)[0]) &&
        !usual.has(nameOf(seam)) &&
        !this.#known.has(nameOf(seam)),
    );
    if (!first.planned[0]?.kind.failure.name.startsWith('lost-')) {
      // What a node sends at its start is no compensation, and names no customer.
      for (const seam of opened.filter(({ record }) => record?.journeys !== undefined))
        notice(
          `a kill or a pause causes ${rowOf(seam)}, which gets faults only if a lost request or response causes it too`,
        );
      return [];
    }
    for (const seam of opened) this.#known.add(nameOf(seam));
    const compensations = singleRecordsIn(effects, learned);
    return trialsAt(first.journey, opened.length > 0 ? seams : [], instance.nodesOf, { first }).flatMap((pair) => {
      const { kind, seam } = pair.planned[1] as PlannedFailure;
      const fault = this.#faults.find(({ nemesis }) => nemesis === nemesisOf[kind.name]);
      return fault && opened.includes(seam) ? entryOf({ ...pair, compensations }, learned, fault, setting) : [];
    });
  }
}

/** What the failure has added once. A row that is there several times may be written for each try. */
const singleRecordsIn = (effects: readonly Effect[], { states }: Learned): readonly string[] =>
  effects.filter((one) => isNewRecord(one) && !isAmong(one, states.flat()) && countOf(one, effects) === 1).map(lineOf);
