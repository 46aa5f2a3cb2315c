/** Sets the timestamps of the attempt's new rows back, so that recovery jobs come sooner. */
import type { Change } from '../../../../checkers/effects/index.ts';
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
  let isDue = trial !== undefined;
  const ageing = {
    hasAged: false,
    async of(changes: readonly Change[]): Promise<boolean> {
      const hasAged = ages && mode === undefined && (await state.age(changes.filter(({ is }) => is === 'added'))) > 0;
      if (hasAged) settler.activity.markChanged();
      ageing.hasAged ||= hasAged;
      return hasAged;
    },
    ofNewRows: async (): Promise<boolean> => ageing.of(await changeLog.read()),
    async once(): Promise<void> {
      if (!isDue || standIns.pendingWork() !== undefined) return;
      isDue = false;
      await ageing.ofNewRows();
    },
  };
  return ageing;
}
