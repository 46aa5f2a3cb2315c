/** How to repeat the run, and where its files are. */
import { shellWord } from '../../text/format.ts';
import { command } from '../command.ts';
import { html } from '../markup.ts';
import type { Section } from '../section.ts';

export const againSection: Section = {
  id: 'again',
  link: 'Run again',
  title: () => 'Run it again',
  lead: () => 'The same load and the same faults. The exact timing between the nodes can differ.',
  build({ input: { run } }) {
    const original = ['npx harness', ...run.argv.map(shellWord)].join(' ');
    return html`${command(run.replayCommand)}
<details><summary>The command that began this run, and its files</summary>${command(original)}<p class="small quiet">Exit code ${run.exitCode}. <code>${run.runDirectory}</code> has the complete history, all requests that the proxies recorded, the schedule, the nodes’ logs and the final state.</p></details>`;
  },
};
