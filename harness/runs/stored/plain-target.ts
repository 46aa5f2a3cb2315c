import type { Target } from '../../system/index.ts';

/**
 * The target as evidence has it: without its functions, and without the dotenv files of an application. Those include
 * `.env.production`, and a mask misses a secret with an unusual name.
 */
export function plainTarget(target: Partial<Target>): object {
  const { project } = target;
  const emptied = project?.application && {
    project: { ...project, application: { ...project.application, variables: [] } },
  };
  return JSON.parse(JSON.stringify({ ...target, ...emptied })) as object;
}
