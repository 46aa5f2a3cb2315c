/**
 * A nemesis as people write it: it says what it hit, proves its effect, and registers how to heal it before or right
 * after it does harm.
 */
import type { FaultRecord } from '../core/evidence/index.ts';
import { defined } from '../core/util/defined.ts';
import { cutOff } from './cut-off.ts';
import { startRecording } from './fault-recorder.ts';
import type { Nemesis, NemesisContext, PlannedFault, TargetProbe } from './nemesis.ts';

type Options = Nemesis['options'];

/** What a fault of your own uses to act, to prove its effect and to heal. */
export interface InjectContext extends Pick<NemesisContext, 'driver' | 'note' | 'random' | 'now'> {
  readonly target: TargetProbe;
  /** All options, with their defaults. */
  readonly options: PlannedFault['options'];
  /** Aborts when the fault must end early. */
  readonly signal: AbortSignal;
  /** Adds nodes to those that the fault hit. */
  hit(...nodes: readonly string[]): void;
  /**
   * Records a claim about the effect of the fault, and whether it holds. A fault without any counts as one that did
   * nothing.
   */
  prove(claim: string, holds: boolean, detail?: string): boolean;
  /**
   * Registers how to undo something. All of them run when `inject` ends, the last one first, also after an error and
   * after Ctrl-C. Register each before you do the harm.
   */
  heal(undo: () => unknown): void;
  /** Cuts these nodes off from all others until the fault ends, and proves it. Clients still reach them. */
  cutOff(...nodes: readonly string[]): Promise<void>;
  /** Waits so long, or until the fault must end. */
  wait(ms: number): Promise<void>;
}

/** The argument of `defineNemesis`. */
export interface NemesisDefinition {
  readonly name: string;
  /** One sentence. */
  readonly description: string;
  /** What proves its effect, in a few words. */
  readonly provenBy: string;
  /** Options with their defaults, for `--nemesis name:key=value`. */
  readonly options?: Options;
  /** Roughly how long one fault takes, in milliseconds. Default: its option `durationMs` and a second, or else 5000. */
  readonly typicalDurationMs?: number;
  /** It injects one fault, not one after the other, because the effect stays, as that of a failover does. */
  readonly once?: true;
  inject(context: InjectContext): Promise<void>;
}

const colour = '#0f766e';

export function nemesisFrom({
  name,
  description,
  provenBy,
  options = {},
  typicalDurationMs,
  once,
  inject,
}: NemesisDefinition): Nemesis {
  const defaults = Object.fromEntries(
    Object.entries(options).map(([option, definition]) => [option, definition.default]),
  );
  return {
    name,
    description,
    provenBy,
    options,
    colour,
    ...defined({ once }),
    typicalDurationMs: (_target, given) => typicalDurationMs ?? usualDurationMs({ ...defaults, ...given }),
    inject: async (fault, context, signal): Promise<FaultRecord> => {
      const recorder = startRecording(fault, context);
      const undos: (() => unknown)[] = [];
      try {
        await inject({
          driver: context.driver,
          target: context.target,
          note: context.note,
          random: context.random,
          now: context.now,
          options: { ...defaults, ...fault.options },
          signal,
          hit: recorder.hit,
          prove: recorder.prove,
          heal: (undo) => void undos.unshift(undo),
          cutOff: async (...nodes) => {
            recorder.hit(...nodes);
            undos.unshift(await cutOff(nodes, context, recorder));
          },
          wait: (ms) => context.sleep(ms, signal).catch(() => undefined),
        });
      } catch (error) {
        // Another fault may have taken the node down. What was done until then still counts.
        recorder.prove('the fault was carried out', false, messageOf(error));
      } finally {
        await healAll(undos, context);
      }
      return recorder.close();
    },
  };
}

function usualDurationMs({ durationMs }: PlannedFault['options']): number {
  return typeof durationMs === 'number' ? durationMs + 1000 : 5000;
}

const attemptsMax = 30;
const pauseMs = 500;

/**
 * The node may be down because of another fault, so each is tried again for a while. One that fails must not keep the
 * others from healing.
 */
async function healAll(undos: readonly (() => unknown)[], context: Pick<NemesisContext, 'sleep'>): Promise<void> {
  const failures: string[] = [];
  for (const undo of undos) {
    for (let attempt = 1; ; attempt++) {
      try {
        await undo();
        break;
      } catch (error) {
        if (attempt < attemptsMax) await context.sleep(pauseMs);
        else {
          failures.push(messageOf(error));
          break;
        }
      }
    }
  }
  if (failures.length > 0)
    throw new Error(`it could not be healed in ${(attemptsMax * pauseMs) / 1000} s: ${failures.join('; ')}`);
}

/** Faults may not import this from the harness. */
function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
