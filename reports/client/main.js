/**
 * The browser script of HTML reports: copy buttons, zooming in the figure over time, and unfolding before printing.
 * Everything else in the page is plain HTML and SVG and needs no script. `bundle.mjs` bundles this file.
 */
import { addCopyButtons } from './copy.js';
import { unfoldForPrint } from './print.js';
import { startTimeline } from './timeline.js';

addCopyButtons();
unfoldForPrint();
const data = JSON.parse(document.getElementById('data')?.textContent ?? '{}');
if (data.span !== undefined) startTimeline(data);
document.documentElement.dataset.ready = 'yes';
