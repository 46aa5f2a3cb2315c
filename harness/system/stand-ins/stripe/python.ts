/**
 * Stripe's SDK for Python brings its own authorities, and reads no variable. But Python imports a `sitecustomize` from
 * its path at every start, so one there can tell the SDK of the run's authority when that is imported.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';

const text = `import os, sys
from importlib import machinery, util


class Trusting:
    def find_spec(self, name, path=None, target=None):
        spec = machinery.PathFinder.find_spec(name) if name == "stripe" else None
        if spec is None or spec.loader is None:
            return None
        load = spec.loader.exec_module

        def exec_module(module):
            load(module)
            module.ca_bundle_path = os.environ.get("SSL_CERT_FILE", getattr(module, "ca_bundle_path", None))

        spec.loader.exec_module = exec_module
        return spec


sys.meta_path.insert(0, Trusting())
# The one that this file hides.
hidden = machinery.PathFinder.find_spec("sitecustomize", [one for one in sys.path if one != os.path.dirname(__file__)])
if hidden is not None and hidden.loader is not None:
    hidden.loader.exec_module(util.module_from_spec(hidden))
`;

type Variables = Readonly<Record<string, string>>;

/** Writes that file into a new folder. Returns a function that adds the folder to the variables of a node. */
export function trustInPython(folder: string): (variables: Variables) => Variables {
  mkdirSync(folder, { recursive: true });
  writeFileSync(path.join(folder, 'sitecustomize.py'), text);
  return (variables) => ({
    ...variables,
    PYTHONPATH: [folder, variables['PYTHONPATH'] ?? process.env['PYTHONPATH']].filter(Boolean).join(path.delimiter),
  });
}
