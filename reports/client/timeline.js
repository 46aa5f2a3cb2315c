/**
 * Zooms the figure over time: all its lanes at once, by a click on a fault, by buttons and links, by dragging, and
 * with the keyboard. The address keeps the chosen time (`#t=23-28.7`), so that a moment can be shared.
 */
import { operationsView } from './operations.js';
import { followPointer } from './pointer.js';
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
  const choice = document.getElementById('fault');
  const outside = new Set();
  let shown = [first, last];
  let planned = false;

  const percent = (at) => `${(((at - shown[0]) / (shown[1] - shown[0])) * 100).toFixed(3)}%`;
  const isWhole = () => shown[0] <= first && shown[1] >= last;
  const isShown = (text) => fitted(...timesIn(text)).every((at, side) => Math.abs(at - shown[side]) < 0.0006);

  /** Moves a time into the run. */
  function fitted(from, to) {
    const length = Math.min(last - first, Math.max(shortestSeconds, to - from));
    const begin = Math.min(last - length, Math.max(first, from));
    return [begin, begin + length];
  }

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
    // The time alone says which fault is chosen, so a shared address lists the same operations.
    const fault = faults.find(([, , , around]) => isShown(around));
    view.show(shown, isWhole(), fault);
    if (choice !== null) choice.value = fault?.[3] ?? '';
    for (const button of document.querySelectorAll('button[data-zoom]'))
      button.setAttribute('aria-pressed', String(isShown(button.dataset.zoom)));
  }

  function drawAxis() {
    const [from, to] = shown;
    const step = steps.find((size) => (to - from) / size <= 8) ?? 86400;
    const texts = [];
    for (let at = Math.ceil(from / step) * step; at < to - (to - from) * 0.06; at += step) {
      if (at < 0) continue;
      const text = document.createElementNS(axis.namespaceURI, 'text');
      text.setAttribute('x', percent(at));
      text.setAttribute('y', '15');
      text.setAttribute('class', 'q');
      text.setAttribute('text-anchor', 'middle');
      // Minutes have no fractions of a second.
      text.textContent = step < 1 ? `${Number(at.toFixed(3))} s` : timeText(at);
      texts.push(text);
    }
    axis.replaceChildren(...texts);
  }

  /** Draws once for each frame, however often the time changes. */
  function zoom(from, to, remember = true) {
    shown = fitted(from, to);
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
  choice?.addEventListener('change', ({ target }) => {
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
  const choose = ([, , , around]) => zoom(...timesIn(around));
  followPointer({ lanes, axis, faults, load, zoom, scale, choose, shown: () => shown });
  zoom(first, last, false);
  followAddress();
}

/** `27.1-28.1`. */
function timesIn(text) {
  const [, from, to] = /^(-?[\d.]+)-([\d.]+)$/.exec(text) ?? [];
  return [Number(from), Number(to)];
}
