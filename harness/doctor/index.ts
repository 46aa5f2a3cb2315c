/** Checks what the harness can run on this machine, and says why the rest can't be run. */
import type { SshConfig } from '../config/index.ts';
import { type DriverDiagnosis, examineDrivers } from './drivers.ts';
import type { Finding } from './finding.ts';
import { examineKernel } from './kernel.ts';
import { examineMachine } from './machine.ts';

export type { DriverDiagnosis } from './drivers.ts';
export type { Finding } from './finding.ts';

export interface Diagnosis {
  readonly machine: readonly Finding[];
  readonly kernel: readonly Finding[];
  readonly drivers: readonly DriverDiagnosis[];
  /** Says for each nemesis with which drivers it can run. If it can't, the driver's findings say why. */
  readonly nemeses: readonly { readonly name: string; readonly drivers: Readonly<Record<string, boolean>> }[];
}

export interface DoctorOptions {
  readonly runsDirectory: string;
  readonly ssh: SshConfig | undefined;
  readonly nemeses: readonly { readonly name: string }[];
}

export async function diagnose({ runsDirectory, ssh, nemeses }: DoctorOptions): Promise<Diagnosis> {
  const machine = await examineMachine(runsDirectory);
  const [kernel, drivers] = await Promise.all([examineKernel(), examineDrivers(ssh)]);
  const canRun = machine.every(({ state }) => state !== 'bad');
  return {
    machine,
    kernel,
    drivers,
    nemeses: nemeses.map(({ name }) => ({ name, drivers: driversFor(drivers, canRun) })),
  };
}

/**
 * A usable driver can run every nemesis: faults are signals to nodes and actions of the proxies, and every driver has
 * both.
 */
function driversFor(drivers: readonly DriverDiagnosis[], canRun: boolean): Readonly<Record<string, boolean>> {
  return Object.fromEntries(drivers.map(({ driver, usable }) => [driver, canRun && usable]));
}
