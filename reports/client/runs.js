/**
 * The script of the page of runs: search, filters, the comparison of two runs, the figure of the trend, and the run
 * that is under way.
 */
import { addCopyButtons } from './copy.js';
import { followRuns } from './live.js';

const runs = [...document.querySelectorAll('#runs > li')];
const search = document.getElementById('search');
const bars = [...document.querySelectorAll('.bar-of-run')];
const figure = document.getElementById('figure');
/** The address keeps what the reader has chosen, so the controls and the list are the same after Back. */
const chosenBy = new URLSearchParams(location.search);

function change(name, value) {
  if (value === '') chosenBy.delete(name);
  else chosenBy.set(name, value);
  history.replaceState(null, '', chosenBy.size === 0 ? '/' : `/?${chosenBy}`);
  show();
}

function show() {
  const filters = [...document.querySelectorAll('[data-filter]')];
  const pressed = filters.find(({ dataset }) => dataset.filter === chosenBy.get('verdict')) ?? filters[0];
  for (const one of filters) one.setAttribute('aria-pressed', String(one === pressed));
  if (search !== null) search.value = chosenBy.get('search') ?? '';
  filter(pressed?.dataset.filter ?? '');
  if (figure === null) return;
  figure.selectedIndex = Math.max(
    0,
    [...figure.options].findIndex(({ value }) => value === chosenBy.get('figure')),
  );
  chooseFigure(figure.value);
}

function filter(verdict) {
  const words = (search?.value ?? '').toLowerCase().split(/\s+/);
  let count = 0;
  for (const run of runs) {
    const matches =
      (verdict === '' || run.dataset.verdict === verdict) && words.every((word) => run.dataset.search.includes(word));
    run.hidden = !matches;
    if (matches) count += 1;
  }
  document.getElementById('none').hidden = count > 0 || runs.length === 0;
}

function chooseFigure(name) {
  const values = bars.map((bar) => JSON.parse(bar.dataset.values)[name] ?? 0);
  const highest = name === 'served' ? 1 : Math.max(...values, 1e-9);
  const height = Number(bars[0].ownerSVGElement.getAttribute('height'));
  for (const [position, bar] of bars.entries()) {
    const size = (values[position] / highest) * height;
    bar.setAttribute('y', String(height - size));
    bar.setAttribute('height', String(size));
  }
}

/** The two runs that were chosen last. */
const chosen = [];

function compare(button) {
  const position = chosen.indexOf(button);
  if (position >= 0) chosen.splice(position, 1);
  else chosen.push(button);
  if (chosen.length > 2) chosen.shift();
  for (const other of document.querySelectorAll('[data-compare]'))
    other.setAttribute('aria-pressed', String(chosen.includes(other)));
  const place = document.getElementById('compared');
  place.hidden = chosen.length < 2;
  if (chosen.length < 2) return;
  const figures = chosen.map((one) => JSON.parse(one.closest('li').dataset.figures));
  const table = document.createElement('table');
  for (const name of Object.keys(figures[0])) {
    const row = table.insertRow();
    const head = document.createElement('th');
    head.scope = 'row';
    head.textContent = name;
    row.append(head);
    for (const one of figures) row.insertCell().textContent = one[name];
    if (figures[0][name] !== figures[1][name]) row.className = 'differs';
  }
  const link = document.createElement('a');
  link.href = `/compare?${new URLSearchParams(chosen.map((one) => ['run', one.dataset.compare]))}`;
  link.textContent = 'Compare their graphs';
  place.replaceChildren(table, link);
  place.scrollIntoView({ block: 'nearest' });
}

addCopyButtons();
for (const control of document.querySelectorAll('.buttons, [data-compare]')) control.hidden = false;
search?.addEventListener('input', () => change('search', search.value));
document.addEventListener('click', ({ target }) => {
  const button = target.closest('[data-filter], [data-compare]');
  if (button === null) return;
  if (button.dataset.compare !== undefined) return compare(button);
  change('verdict', button.dataset.filter);
});
if (figure !== null) {
  figure.hidden = false;
  document.getElementById('figure-name').hidden = true;
  figure.addEventListener('change', () => change('figure', figure.value));
}
show();
followRuns();
document.documentElement.dataset.ready = 'yes';
