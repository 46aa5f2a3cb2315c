/** Collects the links on which bytes passed unread, for one remark at the end of the run. */
import type { ConnectionRecord, Darkness } from '../../core/evidence/index.ts';

const namedLinksMax = 3;

const reasons: Readonly<Record<Darkness, string>> = {
  tls: "TLS (to open it, give the port the server's key with `tls: { key, cert }`, or a certificate of the run with `tls: 'run'`)",
  compression: 'compression (turn it off in the client)',
  unknown: "bytes that no reader knows (if that is expected, give the port `protocol: 'bytes'`)",
};

export interface UnreadLinks {
  add(record: ConnectionRecord): void;
  remarks(): readonly string[];
}

export function collectUnreadLinks(): UnreadLinks {
  const dark = new Map<Darkness, Set<string>>();
  const tlsProblems = new Map<string, string>();
  return {
    add({ edge, port, dark: why, tlsProblem }) {
      if (why !== undefined) dark.set(why, (dark.get(why) ?? new Set<string>()).add(`${edge}:${port}`));
      if (tlsProblem !== undefined) tlsProblems.set(`${edge}:${port}`, tlsProblem);
    },
    remarks() {
      const unread = [...dark].map(([why, links]) => `${listOf([...links])} carried ${reasons[why]}`).sort();
      const failed = [...tlsProblems].map(([link, problem]) => `${link} (${problem})`);
      return [
        ...(unread.length === 0
          ? []
          : [`some traffic passed unread, so faults can't aim at its requests: ${unread.join('; ')}`]),
        ...(failed.length === 0
          ? []
          : [
              `the proxy's TLS failed on ${listOf(failed)}; check \`tls\` of the port: the caller must trust its certificate, and the callee must speak TLS and ask for no client certificate`,
            ]),
      ];
    },
  };
}

function listOf(links: readonly string[]): string {
  const named = links.toSorted().slice(0, namedLinksMax).join(', ');
  return links.length > namedLinksMax ? `${named} and ${links.length - namedLinksMax} more` : named;
}
