/**
 * A line under the pointer says what happened at that moment. A click chooses a fault, dragging selects a time, and
 * the wheel zooms while Ctrl is pressed.
 */
import { timeText } from './time-text.js';

/** A finger can't hit the stroke of a short fault exactly. */
const reachPx = 12;

export function followPointer({ lanes, axis, faults, load, zoom, scale, choose, shown }) {
  const line = document.createElement('div');
  const selection = document.createElement('div');
  line.className = 'cursor';
  selection.className = 'selection';
  line.hidden = selection.hidden = true;
  lanes.append(line, selection);
  const now = document.getElementById('now');
  let dragged;
  let hasSelected = false;

  const timeAt = (event) => {
    const { left, width } = axis.getBoundingClientRect();
    const share = (event.clientX - left) / width;
    return share < 0 || share > 1 ? undefined : shown()[0] + share * (shown()[1] - shown()[0]);
  };
  const offset = (clientX) => clientX - lanes.getBoundingClientRect().left;

  /** The nearest one, and the shortest of several. A row of faults offers only its own. */
  function faultAt(event) {
    const at = timeAt(event);
    if (at === undefined) return undefined;
    const marks = [...(event.target.closest('.lane')?.querySelectorAll('[data-fault]') ?? [])];
    const offered = marks.length === 0 ? faults : marks.map(({ dataset }) => faults[dataset.fault]);
    const distance = ([, from, to]) => Math.max(from - at, at - to, 0);
    const reach = (reachPx / axis.getBoundingClientRect().width) * (shown()[1] - shown()[0]);
    return offered
      .filter((fault) => distance(fault) <= reach)
      .sort((a, b) => distance(a) - distance(b) || a[2] - a[1] - (b[2] - b[1]))[0];
  }

  lanes.addEventListener('click', (event) => {
    const fault = hasSelected ? undefined : faultAt(event);
    if (fault !== undefined) choose(fault);
  });
  lanes.addEventListener('pointermove', (event) => {
    lanes.classList.toggle('on-fault', faultAt(event) !== undefined);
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
    // The browser ends a drag with a click.
    hasSelected = !selection.hidden;
    if (to !== undefined && hasSelected) zoom(Math.min(dragged.at, to), Math.max(dragged.at, to));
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
