/** The driver `ssh`: nodes on hosts that are reached over SSH. The hosts need only Node.js and a shell. */

import { defined } from '../../core/util/defined.ts';
import type { DriverKind } from '../driver-kind.ts';
import { recoverHosts } from './clean-up.ts';
import { createSshDriver } from './driver.ts';

export const ssh: DriverKind = {
  name: 'ssh',
  description: 'Hosts that are reached over SSH: --nodes or --nodes-file.',
  create: (config, { runDirectory, journal, note }) => {
    if (config.ssh === undefined)
      throw new Error('the driver ssh needs hosts; the configuration should have been refused');
    const { basePort } = config;
    return createSshDriver({ config: config.ssh, runDirectory, journal, note, ...defined({ basePort }) });
  },
  recover: recoverHosts,
};
