/**
 * Zooms the figure over time: all its lanes at once, by buttons, by links to a violation or a fault, by dragging, and
 * with the keyboard. The address keeps the chosen time (`#t=23-28.7`), so that a moment can be shared.
 */
import { operationsView } from './operations.js';
import { timeText } from './time-text.js';

const shortestSeconds = 0.02;
const steps = [
  0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 21600,
];

export function startTimeline({ span, faults, load, operations, note }) {
  const lanes = document.getElementById('lanes');
  if (lanes === null) return;
  const [first, last] = span;
  const view = operationsView(operations, note);
  const axis = lanes.querySelector('.axis');
  const plots = [...lanes.querySelectorAll('svg.time')].map((plot) => ({
    plot,
    box: plot.viewBox.baseVal,
    width: plot.viewBox.baseVal.width,
  }));
  const placed = [...lanes.querySelectorAll('[data-a]')]
    .filter((element) => !axis.contains(element))
    .map((element) => ({ element, a: Number(element.dataset.a), b: Number(element.dataset.b) }));
  const outside = new Set();
  let shown = [first, last];
  let planned = false;

  const percent = (at) => `${(((at - shown[0]) / (shown[1] - shown[0])) * 100).toFixed(3)}%`;
  const isWhole = () => shown[0] <= first && shown[1] >= last;

  function draw() {
    planned = false;
    const [from, to] = shown;
    for (const { box, width } of plots) {
      box.x = ((from - first) / (last - first)) * width;
      box.width = ((to - from) / (last - first)) * width;
    }
    for (const { element, a, b } of placed) {
      // What stays outside needs no new place.
      const isOutside = (Number.isNaN(b) ? a : b) < from || a > to;
      if (isOutside && outside.has(element)) continue;
      if (isOutside) outside.add(element);
      else outside.delete(element);
      if (Number.isNaN(b)) element.setAttribute('x', percent(a));
      else if (element.tagName === 'text')
        element.setAttribute('x', percent((Math.max(a, from) + Math.min(b, to)) / 2));
      else {
        element.setAttribute('x', percent(a));
        element.setAttribute('width', `${(((b - a) / (to - from)) * 100).toFixed(3)}%`);
      }
    }
    drawAxis();
    view.show(shown, isWhole());
    for (const button of document.querySelectorAll('button[data-zoom]'))
      button.setAttribute('aria-pressed', String(sameTime(button.dataset.zoom, shown, span)));
  }

  function drawAxis() {
    const [from, to] = shown;
    const step = steps.find((size) => (to - from) / size <= 8) ?? 86400;
    const texts = [];
    for (let at = Math.ceil((from + (to - from) * 0.02) / step) * step; at < to - (to - from) * 0.02; at += step) {
      if (at < 0) continue;
      const text = document.createElementNS(axis.namespaceURI, 'text');
      text.setAttribute('x', percent(at));
      text.setAttribute('y', '15');
      text.setAttribute('class', 'q');
      text.setAttribute('text-anchor', 'middle');
      text.textContent = timeText(at);
      texts.push(text);
    }
    axis.replaceChildren(...texts);
  }

  /** Draws once for each frame, however often the time changes. */
  function zoom(from, to, remember = true) {
    const length = Math.min(last - first, Math.max(shortestSeconds, to - from));
    const begin = Math.min(last - length, Math.max(first, from));
    shown = [begin, begin + length];
    if (!planned) requestAnimationFrame(draw);
    planned = true;
    if (remember)
      history.replaceState(
        null,
        '',
        isWhole() ? '#time' : `#t=${Number(shown[0].toFixed(3))}-${Number(shown[1].toFixed(3))}`,
      );
  }

  const move = (share) => zoom(shown[0] + share * (shown[1] - shown[0]), shown[1] + share * (shown[1] - shown[0]));
  const scale = (factor, at = (shown[0] + shown[1]) / 2) =>
    zoom(at - (at - shown[0]) * factor, at + (shown[1] - at) * factor);

  function followAddress() {
    const [, from, to] = /^#t=([\d.]+)-([\d.]+)$/.exec(location.hash) ?? [];
    if (from !== undefined && Number(to) > Number(from)) {
      zoom(Number(from), Number(to), false);
      lanes.scrollIntoView({ block: 'nearest' });
    }
  }

  for (const control of document.querySelectorAll('.buttons')) control.hidden = false;
  document.addEventListener('click', (event) => {
    const control = event.target.closest('[data-zoom], [data-move], [data-scale]');
    if (control === null) return;
    event.preventDefault();
    if (control.dataset.move !== undefined) return move(Number(control.dataset.move));
    if (control.dataset.scale !== undefined) return scale(Number(control.dataset.scale));
    zoom(...timesIn(control.dataset.zoom));
    if (control.tagName === 'A') document.getElementById('lanes').parentElement.scrollIntoView();
  });
  document.getElementById('fault')?.addEventListener('change', ({ target }) => {
    if (target.value !== '') zoom(...timesIn(target.value));
  });
  document.addEventListener('keydown', (event) => {
    if (
      event.ctrlKey ||
      event.metaKey ||
      event.altKey ||
      event.target.closest('input, select, textarea, .scroll, .story-scroll') !== null
    )
      return;
    const action = {
      ArrowLeft: () => move(-0.2),
      ArrowRight: () => move(0.2),
      '+': () => scale(0.5),
      '-': () => scale(2),
      Escape: () => zoom(first, last),
    };
    if (!Object.hasOwn(action, event.key)) return;
    action[event.key]();
    event.preventDefault();
  });
  addEventListener('hashchange', followAddress);
  addEventListener('resize', () => zoom(...shown, false));
  followPointer({ lanes, axis, faults, load, zoom, scale, shown: () => shown });
  zoom(first, last, false);
  followAddress();
}

/** `27.1-28.1`. The figure begins a little before the run, so the first number can be negative. */
function timesIn(text) {
  const [, from, to] = /^(-?[\d.]+)-([\d.]+)$/.exec(text) ?? [];
  return [Number(from), Number(to)];
}

function sameTime(text, [from, to], [first, last]) {
  const [a, b] = timesIn(text);
  const near = (x, y) => Math.abs(x - y) < 0.01;
  return near(Math.max(a, first), from) && near(Math.min(b, last), to);
}

/**
 * A line under the pointer says what happened at that moment. Dragging selects a time, and the wheel zooms while Ctrl
 * is pressed.
 */
function followPointer({ lanes, axis, faults, load, zoom, scale, shown }) {
  const line = document.createElement('div');
  const selection = document.createElement('div');
  line.className = 'cursor';
  selection.className = 'selection';
  line.hidden = selection.hidden = true;
  lanes.append(line, selection);
  const now = document.getElementById('now');
  let dragged;

  const timeAt = (event) => {
    const { left, width } = axis.getBoundingClientRect();
    const share = (event.clientX - left) / width;
    return share < 0 || share > 1 ? undefined : shown()[0] + share * (shown()[1] - shown()[0]);
  };
  const offset = (clientX) => clientX - lanes.getBoundingClientRect().left;

  lanes.addEventListener('pointermove', (event) => {
    const at = timeAt(event);
    line.hidden = at === undefined;
    if (at === undefined) return;
    line.style.left = `${offset(event.clientX)}px`;
    const bin = Math.floor((at - load.from) / load.binSeconds);
    const active = faults.filter(([, from, to]) => at >= from && at <= to).map(([name]) => name);
    const per = load.binSeconds === 1 ? 'a second' : `in ${load.binSeconds} s`;
    now.textContent = `${timeText(Number(at.toFixed(2)))}: ${active.slice(0, 2).join(' and ') || 'no fault'}, ${load.served[bin] ?? 0} served and ${load.unserved[bin] ?? 0} not ${per}`;
    if (dragged === undefined) return;
    selection.hidden = Math.abs(event.clientX - dragged.x) < 4;
    selection.style.left = `${offset(Math.min(event.clientX, dragged.x))}px`;
    selection.style.width = `${Math.abs(event.clientX - dragged.x)}px`;
  });
  lanes.addEventListener('pointerdown', (event) => {
    const at = timeAt(event);
    // A finger scrolls the page.
    if (at === undefined || event.pointerType !== 'mouse' || event.button !== 0) return;
    dragged = { at, x: event.clientX };
    event.preventDefault();
  });
  addEventListener('pointerup', (event) => {
    const to = dragged === undefined ? undefined : timeAt(event);
    if (to !== undefined && !selection.hidden) zoom(Math.min(dragged.at, to), Math.max(dragged.at, to));
    dragged = undefined;
    selection.hidden = true;
  });
  lanes.addEventListener('pointerleave', () => {
    line.hidden = true;
    now.textContent = '';
  });
  lanes.addEventListener(
    'wheel',
    (event) => {
      const at = timeAt(event);
      if (!event.ctrlKey || at === undefined) return;
      event.preventDefault();
      scale(event.deltaY > 0 ? 1.25 : 0.8, at);
    },
    { passive: false },
  );
}
