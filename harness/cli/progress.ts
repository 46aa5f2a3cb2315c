/**
 * Shows the progress of a run on stderr. On a terminal, one line is redrawn in place. Elsewhere, a new line is printed
 * every few seconds, so that a CI log shows that the run still works. With `--quiet` there is no progress.
 */
import { painter, plural } from '../../reports/index.ts';
import type { RunIo } from '../runs/index.ts';
import { eraseLine } from './terminal.ts';

/** The current counters of the run. */
export interface ProgressSample {
  readonly elapsedMs: number;
  /** Completed operations so far. */
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  readonly activeFaults: readonly string[];
  /** While the load lasts: how much of it has passed, and how long it takes. */
  readonly load?: { readonly elapsedMs: number; readonly totalMs: number };
  /** Violations found so far. Absent if nothing looks for them before the end. */
  readonly violations?: number;
  /** Shown in place of the operations and faults. */
  readonly parts?: readonly string[];
}

export interface ProgressOptions {
  readonly quiet: boolean;
  readonly verbose: boolean;
  /** Returns the current counters. Called each time the progress is drawn. */
  readonly sample: () => ProgressSample;
  /** Returns the width of the terminal. A longer line would wrap, and could not be redrawn in place. */
  readonly columns?: () => number;
}

export interface Progress {
  /** Shows a new phase of the run: deploy, warm-up, faults, … */
  phase(name: string): void;
  /** Prints a line that stays on the screen. */
  note(text: string): void;
  /** Like `note`, but only with `--verbose`. */
  detail(text: string): void;
  /** Erases the progress line and stops the timer. Can be called twice. */
  stop(): void;
}

const redrawMs = 100;
const heartbeatMs = 5_000;
/** The rate shown is measured over this time, not over the whole run. */
const rateWindowMs = 5_000;

export function createProgress(io: Pick<RunIo, 'stderr' | 'isTty' | 'colour'>, options: ProgressOptions): Progress {
  if (options.quiet) return silent;
  const describe = createDescriber(options, io.colour);
  const columns = options.columns ?? (() => process.stderr.columns ?? 80);
  let phase = 'start';
  let stopped = false;

  const draw = () => io.stderr(`${eraseLine}${describe(phase, columns() - 1)}`);
  const heartbeat = () => io.stderr(`${describe(phase)}\n`);
  const line = (text: string) => {
    io.stderr(`${io.isTty && !stopped ? eraseLine : ''}${text}\n`);
    if (io.isTty && !stopped) draw();
  };
  const timer = io.isTty ? setInterval(draw, redrawMs) : setInterval(heartbeat, heartbeatMs);
  timer.unref();

  return {
    phase: (name) => {
      phase = name;
      if (io.isTty) draw();
      else heartbeat();
    },
    note: line,
    detail: (text) => {
      if (options.verbose) line(text);
    },
    stop: () => {
      if (stopped) return;
      stopped = true;
      clearInterval(timer);
      if (io.isTty) io.stderr(eraseLine);
    },
  };
}

const silent: Progress = { phase: () => {}, note: () => {}, detail: () => {}, stop: () => {} };

/**
 * Returns a function that writes a progress line of at most `width` characters. It remembers earlier counters to
 * compute the rate.
 */
function createDescriber({ sample }: ProgressOptions, colour: boolean): (phase: string, width?: number) => string {
  const paint = painter(colour);
  let samples: { readonly elapsedMs: number; readonly completed: number }[] = [{ elapsedMs: 0, completed: 0 }];
  return (phase, width = Number.POSITIVE_INFINITY) => {
    const { elapsedMs, ok, fail, info, activeFaults, load, violations, parts: own } = sample();
    const completed = ok + fail + info;
    // The second run of `--control` counts from zero again.
    if (completed < (samples.at(-1)?.completed ?? 0)) samples = [];
    samples.push({ elapsedMs, completed });
    while (samples.length > 2 && (samples[1]?.elapsedMs ?? 0) <= elapsedMs - rateWindowMs) samples.shift();
    const oldest = samples[0] ?? { elapsedMs: 0, completed: 0 };
    const spanMs = elapsedMs - oldest.elapsedMs;
    const perSecond = spanMs > 0 ? Math.round(((completed - oldest.completed) * 1_000) / spanMs) : 0;
    const clock = load === undefined ? clockOf(elapsedMs) : `${clockOf(load.elapsedMs)} of ${clockOf(load.totalMs)}`;
    const found =
      violations === undefined ? [] : [violations === 0 ? 'no violation so far' : plural(violations, 'violation')];
    const parts = [
      `${phase}  ${clock}`,
      ...(own ?? [`${perSecond} ops/s`, `${ok} ok  ${fail} fail  ${info} info`, ...found]),
    ];
    const faults = activeFaults.length === 0 || own ? '' : ` · faults: ${activeFaults.join(', ')}`;
    const body = parts.join(' · ');
    const shownBody = body.slice(0, width);
    const shownFaults = faults.slice(0, Math.max(0, width - body.length));
    const paintedFaults = shownFaults === '' ? '' : paint('doubt', shownFaults);
    return `${paint('strong', shownBody.slice(0, phase.length))}${shownBody.slice(phase.length)}${paintedFaults}`;
  };
}

/** `75_000` → `1:15`. */
function clockOf(ms: number): string {
  const seconds = Math.floor(ms / 1_000);
  const clock = `${Math.floor(seconds / 60) % 60}:${String(seconds % 60).padStart(2, '0')}`;
  return seconds < 3_600 ? clock : `${Math.floor(seconds / 3_600)}:${clock.padStart(5, '0')}`;
}
