import { isWithin } from '../../core/util/paths.ts';

/** A service may mount these, but they hold no files of a project. */
export const isOfSystem = (file: string): boolean =>
  file === '/' || ['/dev', '/proc', '/sys'].some((folder) => isWithin(file, folder));
