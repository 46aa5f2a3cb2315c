/** Sets the timestamps of the attempt's new rows back, so that recovery jobs come sooner. */
import type { Change } from '../../../baseline/index.ts';
import type { Attempt, AttemptContext } from './types.ts';

export interface Ageing {
  readonly hasAged: boolean;
  /** Resolves with whether there was anything to age. */
  of(changes: readonly Change[]): Promise<boolean>;
  ofNewRows(): Promise<boolean>;
  /** For a target that tells of its unfinished orders, and so is not quiet before its recovery job has come. */
  once(): Promise<void>;
}

export function ageingOf({ instance, changeLog, ages }: AttemptContext, { trial, mode }: Attempt): Ageing {
  const { state, settler, standIns } = instance.system;
  let hasEverAged = false;
  const of = async (changes: readonly Change[]): Promise<boolean> => {
    const hasAged = ages && mode === undefined && (await state.age(changes.filter(({ is }) => is === 'added'))) > 0;
    if (hasAged) settler.activity.markChanged();
    hasEverAged ||= hasAged;
    return hasAged;
  };
  const ofNewRows = async (): Promise<boolean> => of(await changeLog.read());
  let isDue = trial !== undefined;
  return {
    get hasAged() {
      return hasEverAged;
    },
    of,
    ofNewRows,
    async once() {
      if (!isDue || standIns.pendingWork() !== undefined) return;
      isDue = false;
      await ofNewRows();
    },
  };
}
