/** All checkers, one line each, in the order that lists and reports show. Programs of users get them as `checkers`. */

import { assertions } from '../../checkers/assertions.ts';
import { availability } from '../../checkers/availability.ts';
import { bank } from '../../checkers/bank.ts';
import type { Checker } from '../../checkers/checker.ts';
import { counter } from '../../checkers/counter.ts';
import { efficacy } from '../../checkers/efficacy.ts';
import { endings } from '../../checkers/endings/index.ts';
import { fencing } from '../../checkers/fencing/index.ts';
import { leadership } from '../../checkers/fencing/leadership.ts';
import { isolation } from '../../checkers/isolation/index.ts';
import { journeys } from '../../checkers/journeys/index.ts';
import { latency } from '../../checkers/latency.ts';
import { linearizableChecker } from '../../checkers/linearizable/index.ts';
import { lock } from '../../checkers/lock.ts';
import { log } from '../../checkers/log.ts';
import { logPattern } from '../../checkers/log-pattern/index.ts';
import { acknowledgedLoss } from '../../checkers/orders/acknowledged-loss.ts';
import { answers } from '../../checkers/orders/answers/index.ts';
import { causal } from '../../checkers/orders/causal.ts';
import { exactlyOnce } from '../../checkers/orders/exactly-once/index.ts';
import { followUps } from '../../checkers/orders/follow-ups.ts';
import { orderIds } from '../../checkers/orders/ids.ts';
import { saga } from '../../checkers/orders/saga/index.ts';
import { queue } from '../../checkers/queue.ts';
import { recovery } from '../../checkers/recovery/index.ts';
import { boundedRetries } from '../../checkers/retries/index.ts';
import { set } from '../../checkers/set/index.ts';
import { signals } from '../../checkers/signals/index.ts';
import { stats } from '../../checkers/stats.ts';
import { uniqueIds } from '../../checkers/unique-ids.ts';

export const everyChecker: readonly Checker[] = [
  linearizableChecker,
  isolation,
  fencing,
  answers,
  saga,
  exactlyOnce,
  followUps,
  boundedRetries,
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
