/** The driver `kubernetes`: pods that run already. docs/project/architecture.md says why it has agents. */
import type { FoundSystem } from '../../core/contracts/found.ts';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import type { DriverKind, DriverOptions, DriverSettings } from '../driver-kind.ts';
import { chooseContext, openApi } from './api.ts';
import { KubernetesDriver } from './driver.ts';
import type { List, Pod, Service } from './objects.ts';
import { requireRights } from './rights.ts';
import { rolesOf } from './workloads.ts';

/** No registry has it, so no stranger's image can get into a pod. It is for clusters that load images by hand. */
const usualImage = 'localhost/seamproof-agent:1';

async function survey({ attach: namespace = '', kubeContext }: DriverSettings): Promise<FoundSystem> {
  const context = await chooseContext(kubeContext);
  const api = await openApi({ context, namespace });
  try {
    await requireRights(api);
    const [pods, services] = await Promise.all([
      api.ask<List<Pod>>('GET', 'pods'),
      api.ask<List<Service>>('GET', 'services'),
    ]);
    const roles = rolesOf(pods.items, services.items);
    const place = `the namespace ${namespace} of the context ${context}`;
    if (roles.length > 0) return { place, context, roles };
    throw new InfrastructureError('deploy', `${place} has no pods`, 'deploy first, or choose with --kube-context');
  } finally {
    api.close();
  }
}

export const kubernetes = {
  name: 'kubernetes',
  description: 'The pods that run in the namespace which --attach names, through your kubectl.',
  survey,
  create(
    { attach: namespace = '', kubeImage: image = usualImage }: DriverSettings,
    { found, runDirectory, note }: Pick<DriverOptions, 'found' | 'runDirectory' | 'note'>,
  ): KubernetesDriver {
    if (found === undefined) throw new Error('the namespace must be surveyed first');
    return new KubernetesDriver({ context: found.context, namespace, image, runDirectory, note });
  },
} satisfies DriverKind;
