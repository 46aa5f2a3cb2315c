/**
 * Resolves the number of replicas and the sizes of the read and write quorums. Without settings, both quorums are
 * majorities.
 */
import { defaults, majorityOf } from './defaults.ts';
import type { ResolvedConfig } from './resolved.ts';
import type { SettingValues } from './settings.ts';
import { UsageError } from './usage-error.ts';

/** Throws a `UsageError` if a read could miss the last write, or if a quorum is larger than the number of replicas. */
export function resolveQuorums(values: SettingValues): Pick<ResolvedConfig, 'replicas' | 'readQuorum' | 'writeQuorum'> {
  const replicas = values.replicas ?? defaults.replicas;
  const majority = majorityOf(replicas);
  const readQuorum = values.readQuorum ?? majority;
  const writeQuorum = values.writeQuorum ?? majority;
  for (const [name, size] of [
    ['read', readQuorum],
    ['write', writeQuorum],
  ] as const) {
    if (size <= replicas) continue;
    throw new UsageError({
      code: 'invalid-value',
      happened: `the ${name} quorum is ${size}, but there are only ${replicas} replicas`,
      expected: `a ${name} quorum from 1 to ${replicas}`,
      advice: `--${name}-quorum ${majority}, or more --replicas`,
    });
  }
  if (readQuorum + writeQuorum <= replicas) {
    throw new UsageError({
      code: 'quorums-do-not-intersect',
      happened: `the read and write quorums may share no replica: ${readQuorum} + ${writeQuorum} ≤ ${replicas}`,
      expected: 'read quorum + write quorum > number of replicas, so that every read sees the last acknowledged write',
      advice: `--read-quorum ${majority} --write-quorum ${majority}`,
    });
  }
  return { replicas, readQuorum, writeQuorum };
}
