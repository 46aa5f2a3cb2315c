/** Golden evidence by checker. */

import { acknowledgedLossGolden } from './acknowledged-loss.ts';
import { answersGolden } from './answers.ts';
import { assertionsGolden } from './assertions.ts';
import { boundedRetriesGolden } from './bounded-retries.ts';
import { causalGolden } from './causal.ts';
import { effectsGolden } from './effects.ts';
import { endingsGolden } from './endings.ts';
import { exactlyOnceGolden } from './exactly-once.ts';
import { fencingGolden } from './fencing.ts';
import { followUpsGolden } from './follow-ups.ts';
import type { Golden } from './golden.ts';
import { journeysGolden } from './journeys.ts';
import { lockGolden } from './lock.ts';
import { logGolden } from './log.ts';
import { logPatternGolden } from './log-pattern.ts';
import { bankGolden, counterGolden, queueGolden, setGolden, uniqueIdsGolden } from './objects.ts';
import { recoveryGolden } from './recovery.ts';
import { sagaGolden } from './saga.ts';
import { stormsGolden } from './storms.ts';

export const goldenByChecker: Readonly<Record<string, Golden>> = {
  fencing: fencingGolden,
  answers: answersGolden,
  saga: sagaGolden,
  'exactly-once': exactlyOnceGolden,
  'bounded-retries': boundedRetriesGolden,
  causal: causalGolden,
  'follow-ups': followUpsGolden,
  'acknowledged-loss': acknowledgedLossGolden,
  set: setGolden,
  counter: counterGolden,
  queue: queueGolden,
  'unique-ids': uniqueIdsGolden,
  bank: bankGolden,
  log: logGolden,
  lock: lockGolden,
  recovery: recoveryGolden,
  journeys: journeysGolden,
  storms: stormsGolden,
  effects: effectsGolden,
  endings: endingsGolden,
  assertions: assertionsGolden,
  'log-pattern': logPatternGolden,
};
