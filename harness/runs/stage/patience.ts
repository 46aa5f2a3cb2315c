/** How long the load of journeys, the tests of a started system and the explorer wait, and why. */

/** How long a system may stay at work before the wait is given up. A recovery job may need two rounds. */
export const patienceMsOf = (horizonMs: number): number => 2 * horizonMs + 10_000;

/** Between two questions that cost nothing. */
export const pollMs = 10;

/**
 * Between two looks at the state, or two rounds of checks. Most come right a moment after the first. While no request
 * changes anything, a look seldom shows anything new.
 */
export const lookPauseMs = { first: 50, max: 200, whenCalm: 2000 };

/** What is still wrong after this time without a change is shown to the user, while the wait goes on. */
export const noteAfterMs = 3000;

/**
 * However short the horizon is, a loss is looked at once more this long after its confirmation began. Our own kills end
 * timers in memory, so only then can a retry show that is a few seconds beyond the horizon.
 */
export const lastLookAfterMs = 6000;

/** How long an aimed fault waits for its request in a system in which nothing changes. */
export const requestWaitMs = {
  /** In a test, unless a horizon is stated. */
  inTest: 3000,
  /** In a trial, which knows when the request came without faults. */
  inTrial: (usualMs: number): number => 2 * usualMs + 2000,
  /** Then the data are aged, since a second failure may be aimed at a recovery job. */
  beforeAgeing: 300,
};

/** A fault that has hit may take so long to prove its effect, and a killed node to start again. */
export const proofWaitMs = { inTest: 60_000, inTrial: 5000 };

/** A request is late, or unanswered, for longer than most callers wait, and not as long as the customer does. */
export const delayMs = 3000;

/** How long an explorer's customer waits for one answer, unless the user says. */
export const answerMs = {
  withoutFaults: 25_000,
  /** `slowestMs`: what the journey's slowest step takes without faults. */
  inTrial: (slowestMs: number): number => Math.max(5000, Math.round(3 * slowestMs + delayMs)),
};

/** A development server compiles a route when it is first called. */
export const compileMs = {
  /** A first response that comes sooner is within everybody's patience. */
  notable: 1000,
  /** For the first customer, before anything is known. */
  atMost: 180_000,
  /** A first customer who gives up by itself is sent again for so long. */
  withRetries: 60_000,
  /** After a restart, when the machine may be busier. `firstMs`: what it took in the warm-up. */
  again: (firstMs: number): number => Math.round(3 * firstMs),
};

/** How long a fault lasts that hits every attempt. */
export const everyAttemptMs = {
  /** While the customer waits for the response. */
  atMost: 5000,
  /** Behind the response: some retries a second apart, or the quick ones of a quorum's client. */
  usual: 4000,
  atQuorum: 1500,
  /** A test doesn't know its retries, so the fault lasts until a whole pause has had none. */
  inTest: { pause: 1500, rounds: 4 },
};

/** The scheduler of a race. Holds are short, because a long one outlasts leases and time-outs, which is another bug. */
export const raceMs = {
  /** Between two looks at whether an actor is blocked. */
  look: 5,
  /** An actor that sends nothing for so long is blocked. `gapMs`: its longest pause when it is alone. */
  silence: (gapMs: number): number => Math.min(1500, Math.max(150, 3 * gapMs)),
  /** An actor that has opened a connection may be silent for so long, since a handshake is no request. */
  handshake: 600,
  /** In place of `silence`, if the actor was taken for blocked in an earlier try, and went on after `silentMs`. */
  patience: (silentMs: number): number => Math.min(delayMs, Math.max(1000, 2 * silentMs)),
  /** One turn of an actor that takes `usualMs` when it is alone. */
  turn: (usualMs: number): number => 1500 + 3 * usualMs,
  /** For a worker to take a job. */
  job: 1500,
  /** For each poller to come round during a hold. Calls have shorter time-outs than transactions. */
  pollers: (isInTransaction: boolean): number => (isInTransaction ? delayMs : 600),
  /** For the work that the set-up has left. */
  calm: 3000,
};

/**
 * While a journey is learned, no reference tells when its work is done, so it ends after this time without a change. A
 * worker may pause in its work, above all while it is cold. A system that keeps changing gets only so many rounds.
 */
export const learningCalmMs = { cold: 1500, warm: 400, rounds: 5 };

/** Between a declined payment and the next: until nothing has changed for so long, and at most. */
export const declineMs = { calm: 150, atMost: 1500 };
