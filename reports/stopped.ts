/** A run that was stopped lacks trials and a recovery. The terminal names only their cause, and how to go on. */
import type { CoverageTable } from './coverage/table.ts';
import type { RunStory } from './story/index.ts';

interface Told {
  readonly story: RunStory;
  readonly table: CoverageTable | undefined;
}

export function withStopToldOnce({ story, table }: Told): Told {
  const [stop, cause] =
    story.doubts.map((text) => /^The run was stopped early: (.*)\.$/.exec(text)).find(Boolean) ?? [];
  if (stop === undefined || cause === undefined) return { story, table };
  const follows = (text: string): boolean => text.includes(cause) || text.includes('before the run was stopped');
  const [, howToGoOn = '.'] = /(; continue with: .*)$/.exec(table?.reasons.find(follows) ?? '') ?? [];
  const once = (texts: readonly string[]): readonly string[] =>
    texts.includes(stop) ? [stop.slice(0, -1) + howToGoOn, ...texts.filter((text) => !follows(text))] : texts;
  return {
    story: { ...story, doubts: once(story.doubts), reasons: once(story.reasons) },
    table: table && { ...table, reasons: table.reasons.filter((text) => !follows(text)) },
  };
}
