// Draws the manual's pictures of output, and its diagram of proxies, from real runs. Given stored runs, it draws only
// theirs. Otherwise it explores our own systems, which needs a build and what their READMEs or compose files name.
// Try it: node scripts/pictures.mjs [--order-service RUN] [--racing-shop RUN] [--temporal-orders RUN]
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { createJiti } from 'jiti';
import { proxiesPicture } from './pictures/proxies.mjs';
import { paint, plain, terminalPicture } from './pictures/terminal.mjs';

const root = path.resolve(import.meta.dirname, '..');
const manifest = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));
const command = path.join(root, manifest.bin.harness);

/** Each run must end as `invalid`. `draw` returns its pictures by name. */
const systems = {
  'order-service': {
    folder: 'examples/order-service',
    flags: ['--target-option', 'PAYMENT_KEYS=off', '--horizon', '4', '--', 'sh', 'place-order.sh'],
    draw: async (run) => ({
      story: terminalPicture(
        excerpt(
          run,
          [
            [/^✗ 1 /, /^\+ /],
            [/^client /, /sent twice$/],
          ],
          ['--verbose'],
        ),
      ),
      seams: terminalPicture(await tableOf(run)),
      proxies: proxiesPicture(explorationOf(run).journeys[0].seams),
    }),
  },
  'racing-shop': {
    folder: 'tests/races/shop',
    flags: ['--target', './target.ts', '--only', 'seat: race', '--fail-fast'],
    draw: (run) => ({
      race: terminalPicture(
        excerpt(
          run,
          [
            [/^✗ 1 /, /^\+ .*seats/],
            [/^ann +│/, /│ POST /],
          ],
          ['--verbose'],
        ),
      ),
    }),
  },
  // Temporal's order app is not in this repository. docs/examples/bugs-found.md says how it was run.
  'temporal-orders': {
    draw: (run) => {
      const finding = [/^✗ \d+ +LOST: .* orders\.orders is missing$/, /^- orders\.shipments /];
      return { finding: terminalPicture(excerpt(run, [finding, [/^client /, /sent 3 times/]], ['--verbose'])) };
    },
  },
};

function harness(words, cwd, output) {
  const env = { ...process.env, NO_COLOR: undefined, FORCE_COLOR: '1' };
  const options = { cwd, env, encoding: 'utf8', stdio: ['ignore', output, 'inherit'] };
  return spawnSync(process.execPath, [command, ...words], options);
}

function explore({ folder, flags }) {
  const parent = mkdtempSync(path.join(tmpdir(), 'pictures-'));
  const runs = path.join(parent, 'runs');
  // Under root, databases run as another user, who must reach their data.
  chmodSync(parent, 0o755);
  const { status } = harness(['explore', '--runs-directory', runs, ...flags], path.join(root, folder), 'inherit');
  if (status !== 1) throw new Error(`${folder} should be invalid, but the exit code is ${status}`);
  return path.join(runs, 'latest');
}

const explorationOf = (run) => JSON.parse(readFileSync(path.join(run, 'exploration.json'), 'utf8'));

/** Parts of the output, one after the other. Each is given by patterns for its first and its last line. */
function excerpt(run, parts, flags = []) {
  // From there, printed commands need no path to the run.
  const project = path.resolve(realpathSync(run), '../../..');
  let rest = harness(['report', realpathSync(run), '--reporter', 'list', ...flags], project, 'pipe').stdout.split('\n');
  const indexOf = (pattern) => {
    const index = rest.findIndex((line) => pattern.test(plain(line).trim()));
    if (index === -1) throw new Error(`the output of ${run} has no line like ${pattern}`);
    return index;
  };
  return parts.flatMap(([first, last], position) => {
    rest = rest.slice(indexOf(first));
    return [...(position === 0 ? [] : ['']), ...rest.splice(0, indexOf(last) + 1)];
  });
}

/** The terminal leaves this table out when the endings need the room, and `--verbose` adds all that wasn't tried. */
async function tableOf(run) {
  const jiti = createJiti(import.meta.url);
  const [{ showFindings }, { cellsOf, tablesOf }, { tableParagraphs }] = await Promise.all(
    ['findings', 'table', 'table-text'].map((name) => jiti.import(`../reports/exploration/${name}.ts`)),
  );
  const exploration = explorationOf(run);
  const cells = cellsOf(
    exploration,
    showFindings(exploration, run).flatMap(({ endings }) => endings),
  );
  const paragraphs = tableParagraphs({ tables: tablesOf(exploration, cells), cells }, { paint, isWhole: false }, true);
  return paragraphs.flatMap((lines) => ['', ...lines]).slice(1);
}

const options = Object.fromEntries(Object.keys(systems).map((name) => [name, { type: 'string' }]));
const { values: stored } = parseArgs({ options });
const isGiven = Object.keys(stored).length > 0;
for (const [name, system] of Object.entries(systems)) {
  if (isGiven ? stored[name] === undefined : system.folder === undefined) continue;
  const pictures = await system.draw(stored[name] ?? explore(system));
  for (const [picture, svg] of Object.entries(pictures)) {
    writeFileSync(path.join(root, `docs/images/${picture}.svg`), svg);
    console.log(`docs/images/${picture}.svg`);
  }
}
