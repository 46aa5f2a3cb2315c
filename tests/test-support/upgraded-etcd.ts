/**
 * etcd in two versions. Both are the same program, but the second one writes its log as JSON, so that a test can tell
 * which one ran.
 */
import { defineTarget } from 'seamproof/target';
import { cluster } from '../../examples/etcd/cluster.ts';

const target = cluster({ serializable: false });

export default defineTarget({
  ...target,
  versions: ['old', 'new'],
  start: (node, placement, options) => {
    const { argv, env } = target.start(node, placement, options);
    return { argv: options.version === 'new' ? [...argv, '--logger', 'zap'] : argv, env };
  },
});
