/** Loads the files that users write, and recognises and checks what they define there. */

export { functionSchema, nameSchema, requireShape, sentenceSchema } from './definition-problem.ts';
export { type DefinitionKind, kindOf } from './definitions.ts';
export { generatedTargets, loadDefaultExport, loadExports, type PackageModules } from './load-module.ts';
export { missingPackage } from './missing-package.ts';
export { whyUnloaded } from './why-unloaded.ts';
