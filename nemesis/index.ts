/**
 * Defines what a nemesis is and plans when faults happen. The nemeses that any target can use are in `faults/`, one
 * file each.
 */
export type {
  Calibration,
  ChangingMembers,
  Nemesis,
  NemesisContext,
  PlannedFault,
  PlanWindow,
  TargetProbe,
} from './nemesis.ts';
export { abilitiesOf } from './nemesis.ts';
export type { NodeFaultChange, NodeFaultState, NodeFaultSwitch } from './node-fault-switch.ts';
export { defaultsOf } from './options.ts';
export { planSchedule, type SchedulePlan } from './schedule.ts';
export { beginsLike, clients } from './select-links.ts';
export { NoLeader, nodeChoices } from './targets.ts';
