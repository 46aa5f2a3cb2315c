/**
 * The explorer's work on a system. `wiring.ts` puts it together, and `trials/explorer.ts` tells its course. Each folder
 * imports only those before it:
 *
 * 1. `sources/`: what is explored. Journeys in code, a command, or the customers of a workload.
 * 2. `lines/`: the line of code that sends each seam.
 * 3. `system/`: one instance of the system, its stores, and whose each change of them is.
 * 4. `learn/`: the baseline, from runs without faults.
 * 5. `record/`: appends to the log, and writes the files of a run.
 * 6. `attempt/`: one visit under a failure or in a race, until its ending is clear.
 * 7. `trials/`: does what the log says is due, from the first trial to the last confirmation.
 */
export { runExploration } from './command.ts';
export {
  commandFor,
  type FirstLane,
  type Journal,
  type LanePart,
  logIn,
  type OtherLanes,
  openJournal,
  publish,
  readEarlier,
  readJournal,
  stateOfLane,
  type Work,
} from './record/index.ts';
export { codeSource } from './sources/index.ts';
export { connect, Instance, missingReaders, refuseWithoutReaders } from './system/index.ts';
export { wireExploration } from './wiring.ts';
