/** Lets a fault choose what becomes of a response once it has seen it. Both engines of the proxies do this alike. */
import type { Choice, FaultAction, Loss, SeenResponse } from '../core/contracts/links.ts';

type Undecided = FaultAction & Required<Pick<Extract<FaultAction, { does: 'lose-response' }>, 'does' | 'choose'>>;

export function isUndecided(action: FaultAction | undefined): action is Undecided {
  return action?.does === 'lose-response' && action.choose !== undefined;
}

/** Calls `then` with the action that replaces the undecided one: before it returns, unless the fault takes its time. */
export function choose(
  action: Undecided,
  seen: SeenResponse | undefined,
  then: (action: FaultAction | undefined, isAtOnce: boolean) => void,
): void {
  const { label } = action;
  const decided = (choice: Choice): FaultAction | undefined =>
    // A hold that is over does nothing but keep the label.
    choice === 'pass'
      ? { label, does: 'hold', until: Promise.resolve() }
      : choice && { label, does: 'lose-response', loss: choice };
  const choice = action.choose(seen);
  if (!(choice instanceof Promise)) then(decided(choice), true);
  else void choice.catch(() => undefined).then((late) => then(decided(late), false));
}

export function lossOf(action: FaultAction | undefined): Loss {
  return (action?.does === 'lose-response' ? action.loss : undefined) ?? { how: 'reset' };
}
