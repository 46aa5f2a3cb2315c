/**
 * Keeps `--prepare` and the customer's command from the user's data, as the nodes are kept from them. The harness is in
 * a network namespace without a route out by then, so what is left are Unix sockets and files, which a view hides.
 */
import path from 'node:path';
import { isInside, runIdVariable } from '../../../drivers/index.ts';
import { exposureOf, takenPorts } from '../../system/index.ts';
import type { Run } from '../run.ts';

export interface Isolation {
  /** The words that come before the command. */
  readonly enter: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
}

/** `isApart`: what the command writes must not reach other lanes, even if the services may change the user's files. */
export type Isolate = (command?: { readonly argv: readonly string[]; readonly isApart: boolean }) => Promise<Isolation>;

export function isolator(run: Run): Isolate {
  const { target, driver, config, directory, runId } = run;
  const { project } = target;
  // Browsers and servers get sessions of their own. By this mark they end with the run, also if the harness is killed.
  const mark = { [runIdVariable]: runId };
  const views = new Map<boolean, readonly string[]>();

  const open = async (arePrivate: boolean): Promise<readonly string[]> => {
    const { openView } = await import('../../../drivers/view/index.ts');
    const view = await openView({
      runId,
      runDirectory: directory,
      name: arePrivate ? 'private-commands' : 'commands',
      insiders: () => [],
      remark: (text) => run.remarks.add({ text, preventsValid: false }),
      services: {
        hosts: new Map(),
        directories: [],
        files: {
          mounted: [],
          asIs: project?.mountAsIs ?? [],
          writable: arePrivate ? [process.cwd(), project?.prepare?.directory ?? []].flat() : [],
          arePrivate,
        },
        runsDirectory: path.resolve(config.runsDirectory),
      },
    });
    run.atEnd(view.close);
    return view.enterHere;
  };

  return async (command) => {
    if (isInside(process.env)) {
      const arePrivate = project?.filesOf?.(config.targetOptions).arePrivate === true;
      const wanted = arePrivate || command?.isApart === true;
      const ofNodes = 'prepare' in driver && wanted === arePrivate ? driver.addresses?.enterView : undefined;
      if (ofNodes === undefined && !views.has(wanted)) views.set(wanted, await open(wanted));
      return { enter: ofNodes ?? (views.get(wanted) as readonly string[]), variables: mark };
    }
    // The nodes of other targets share this machine's network, or are not the run's. An application guards itself.
    if (project === undefined || project.application !== undefined || config.attach !== undefined)
      return { enter: [], variables: mark };
    // Again, because a server may have come up since the run was prepared.
    const exposure = exposureOf(target, config.targetOptions, command?.argv);
    await takenPorts(exposure);
    return { enter: [], variables: { ...exposure.variablesFor(new Map()), ...mark } };
  };
}
