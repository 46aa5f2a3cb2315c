/**
 * What clients do:
 *
 * - `kinds/`: which operations there are, and what they mean.
 * - `generator/`: when each begins, and in which process.
 * - `client/`: performs them.
 * - `journeys/`: what one customer does from beginning to end.
 */

export {
  Calls,
  type ClientOperation,
  type ClientOptions,
  type ClientProperties,
  type ClientStats,
  callsFor,
  createAffinity,
  type Endpoint,
  missingLibraries,
  noStats,
  type Outcome,
  placesOf,
  type Redirects,
  type RunClientsOptions,
  redirectsOf,
  runClients,
  startThreadClient,
  sumOfStats,
  type ThreadClient,
  type ThreadClientOptions,
  thrownWhile,
  type WorkloadClient,
} from './client/index.ts';
export { importLibrary } from './client/libraries.ts';
export { hostAndPortOf } from './client/places.ts';
export { concat, createRandom, delay, filter, type Generator, nsPerMs, timeLimit, until } from './generator/index.ts';
export type {
  Duration,
  Journey,
  JourneyOutcome,
  ServiceAddress,
  StandInEffect,
  StoreReads,
} from './journeys/definition.ts';
export { keepTrying } from './journeys/host/attempts.ts';
export { saidIn } from './journeys/host/http.ts';
export { JourneyHost } from './journeys/host/index.ts';
export { frozen, type KeptRead } from './journeys/host/kept-reads.ts';
export { type Performance, toldIn } from './journeys/host/performance.ts';
export { watchPublished } from './journeys/host/published.ts';
export type { Actor } from './journeys/host/race.ts';
export { type Entrance, Routes } from './journeys/host/routes.ts';
export {
  type Attempted,
  batchingWireOf,
  type Host,
  type HttpRequest,
  type HttpResponse,
  type JourneyOutline,
  outlineOf,
  type Performer,
  type StoreQuery,
  type Surroundings,
} from './journeys/messages.ts';
export { createPerformer, type LocalPerformer } from './journeys/performer/index.ts';
export { addressIn, effectFilter, effectOf, storeReads } from './journeys/performer/reads.ts';
export { durationSchema, refuseWrongJourney } from './journeys/problem-in.ts';
export {
  type Background,
  type BackgroundLessons,
  edgeOf,
  isChange,
  longPollNs,
  requestName,
  type SeenRequest,
  withOneNameForScripts,
} from './journeys/quiet/background.ts';
export { Activity, type Waiting } from './journeys/quiet/index.ts';
export { sortRare } from './journeys/quiet/rare.ts';
export { allJourneys, mixOf, workloadOf } from './journeys/workload.ts';
export { limitedTo, missingIn, untilDone, type Workload } from './kinds/index.ts';
export type { ScriptStep, Scripts } from './kinds/scripts.ts';
