/** All checkers, one line each, in the order that lists and reports show. Programs of users get them as `checkers`. */

import { assertions } from './assertions.ts';
import { availability } from './availability.ts';
import { bank } from './bank.ts';
import type { Checker } from './checker.ts';
import { counter } from './counter.ts';
import { effects, endings } from './effects/checker.ts';
import { efficacy } from './efficacy.ts';
import { fencing } from './fencing/index.ts';
import { leadership } from './fencing/leadership.ts';
import { isolation } from './isolation/index.ts';
import { journeys } from './journeys/index.ts';
import { latency } from './latency.ts';
import { linearizableChecker } from './linearizable/index.ts';
import { lock } from './lock.ts';
import { log } from './log.ts';
import { logPattern } from './log-pattern/index.ts';
import { acknowledgedLoss } from './orders/acknowledged-loss.ts';
import { answers } from './orders/answers/index.ts';
import { causal } from './orders/causal.ts';
import { exactlyOnce } from './orders/exactly-once/index.ts';
import { followUps } from './orders/follow-ups.ts';
import { orderIds } from './orders/ids.ts';
import { saga } from './orders/saga/index.ts';
import { queue } from './queue.ts';
import { recovery } from './recovery/index.ts';
import { boundedRetries } from './retries/index.ts';
import { set } from './set/index.ts';
import { signals } from './signals/index.ts';
import { stats } from './stats.ts';
import { storms } from './storms/index.ts';
import { uniqueIds } from './unique-ids.ts';

export const everyChecker: readonly Checker[] = [
  linearizableChecker,
  isolation,
  fencing,
  answers,
  saga,
  exactlyOnce,
  followUps,
  boundedRetries,
  storms,
  causal,
  acknowledgedLoss,
  set,
  counter,
  queue,
  uniqueIds([orderIds]),
  bank,
  log,
  lock,
  journeys,
  effects,
  endings,
  assertions,
  recovery,
  logPattern,
  efficacy,
  leadership,
  signals,
  availability,
  latency,
  stats,
];
