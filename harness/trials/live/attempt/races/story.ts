/** Notes who read what, who was held and who wrote, for the story of a race in two columns. */

import { stepInWords, withoutPolls } from '../../../../../checkers/effects/index.ts';
import type { SeenResponse } from '../../../../../core/contracts/links.ts';
import type { PlayedSchedule } from '../../../../../core/evidence/exploration.ts';
import type { ToldStep } from '../../../../../core/evidence/steps.ts';
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import type { Instance } from '../../../../learn/index.ts';
import type { Side } from '../../../../plan/index.ts';
import { edgeOf, requestName, type SeenRequest } from '../../../../workloads/index.ts';

type Row = PlayedSchedule['rows'][number];

/** An actor that is in a loop would fill the report. Holds and answers are always noted. */
const requestsMax = 400;

export class Story {
  readonly schedule: PlayedSchedule;
  readonly #instance: Instance;
  readonly #rows: Row[] = [];
  /** By side: the row of its hold, and when that began. */
  readonly #holds = new Map<Side, { readonly row: number; readonly at: number }>();

  constructor(actors: PlayedSchedule['actors'], instance: Instance) {
    this.schedule = { actors, rows: this.#rows };
    this.#instance = instance;
  }

  nameOf(request: SeenRequest): string {
    return `${this.#instance.roleOf(edgeOf(request).to)}: ${requestName(request)}`;
  }

  /** `seen` is absent if there is no response. */
  did(actor: Side, request: SeenRequest, seen?: Partial<SeenResponse>): void {
    if (request.purpose === 'setup' || this.#rows.length >= requestsMax) return;
    const { status = 0, effect = 'applied', isEmpty } = seen ?? {};
    const isHttp = request.protocol?.startsWith('http') === true;
    const wantedToWrite = 'mayWrite' in request && !/^(?:COMMIT|EXEC)$/.test(request.name ?? '');
    const nothing = effect !== 'none' ? undefined : wantedToWrite ? 'no change' : isEmpty && 'nothing';
    const result = isHttp && status >= 300 ? status : status >= 400 ? 'error' : nothing;
    this.#rows.push({
      actor,
      is: effect === 'none' ? 'read' : 'write',
      text: `${this.nameOf(request)}${result ? ` → ${result}` : ''}`,
    });
  }

  /** Without a text it is held, and `goesOn` adds for how long. */
  waits(actor: Side, text?: string): void {
    if (text === undefined) this.#holds.set(actor, { row: this.#rows.length, at: this.#instance.system.clock.now() });
    this.#rows.push({ actor, is: 'wait', text: text ?? 'is held' });
  }

  goesOn(actor: Side): void {
    const hold = this.#holds.get(actor);
    if (hold === undefined) return;
    this.#holds.delete(actor);
    const ms = Math.round(msOf(this.#instance.system.clock.now() - hold.at));
    this.#rows[hold.row] = { actor, is: 'wait', text: `is held for ${ms} ms` };
  }

  ends(actor: Side, steps: readonly ToldStep[]): void {
    const last = withoutPolls(steps).at(-1);
    if (last !== undefined) this.#rows.push({ actor, is: 'told', text: stepInWords(last) });
  }
}
