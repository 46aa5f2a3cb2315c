/**
 * Draws the latency of each operation over the graph that the page came with, which it replaces: a browser needs
 * seconds to zoom thousands of dots of an SVG.
 */
import { cleared } from './canvas.js';

const headroom = 10;
const dot = 2.2;

/** Returns a function that draws the operations between two positions. */
export function latencyView() {
  const graph = document.querySelector('svg.time[data-low]');
  if (graph === null) return () => {};
  const plot = graph.parentElement;
  const [low, high] = [Number(graph.dataset.low), Number(graph.dataset.high)];
  const height = Number(plot.getAttribute('height'));
  const canvas = document.createElement('canvas');
  canvas.setAttribute('aria-hidden', 'true');
  canvas.className = 'over';
  canvas.style.height = `${height}px`;
  plot.after(canvas);
  const decades = Math.log(high / low);
  /** The vertical place of each operation. It never changes. */
  let places;

  return ({ count, from, to, flags }, [begin, end], [first, last], stride) => {
    places ??= Float32Array.from({ length: count }, (_, position) => {
      const ms = Math.min(high, Math.max(low, (to[position] - from[position]) * 1000));
      return height - (Math.log(ms / low) / decades) * (height - headroom);
    });
    graph.replaceChildren();
    const { context, width, colour } = cleared(canvas, height);
    const scale = width / (end - begin);
    const columns = Math.ceil(width / dot) + 1;
    for (const served of [0, 1]) {
      context.fillStyle = colour(served === 1 ? '--held' : '--unserved');
      const painted = new Uint8Array(columns * (height + 1));
      for (let position = first; position < last; position += stride) {
        if ((flags[position] & 1) !== served || from[position] < begin) continue;
        const x = (from[position] - begin) * scale;
        const y = places[position];
        const cell = Math.floor(y / dot) * columns + Math.floor(x / dot);
        if (painted[cell] === 1) continue;
        painted[cell] = 1;
        if (served === 1) context.fillRect(x - 1, y - 1, dot, dot);
        else context.fillRect(x - 0.6, y - 3, 1.2, 6);
      }
    }
  };
}
