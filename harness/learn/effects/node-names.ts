/**
 * A column such as `locked_by` tells which node did the work, and any replica may do it. So the node is masked there,
 * but not the rest of the value: `paid 12 by worker-1` becomes `paid 12 by worker-*`.
 */
import type { Change, Runs } from '../../../checkers/effects/index.ts';
import { valuesBy } from './steady-cells.ts';

/** What a node may call itself. */
export interface NodeIdentities {
  /** Each with the name of the node, and its host name. */
  readonly nodes: readonly { readonly role: string; readonly names: readonly string[] }[];
  /** Of the processes of all nodes. */
  readonly pids: readonly number[];
}

const doers = 'worker|holder|node|host|process|pid|instance|consumer|leader|runner';
const deeds = '(?:claim|lock|leas|process|handl|execut|attempt|acquir)ed|held|taken';
/** The column's name says that it has nothing but a node, so no number in it is an amount. */
const onlyNode = new RegExp(`(?:^|[_.])(?:(?:${doers})(?:_?(?:id|name))?|(?:${deeds})_?by)(?:\\.\\d+)?$`, 'i');
/** Elsewhere, a number is taken for a process id only behind these, because an amount may equal one by chance. */
const beforePid = /(?:\b(?:pid|process|worker)|-\*)[-_:=#.@/ ]?$/i;
/** A lower one is more likely a row's id. */
const pidMin = 300;
/** With the number of a thread, or a random suffix. */
const withDigits = /[+-]?\b[a-z]*\d[a-z\d]*|\b[a-f]{6,}\b/gi;

const escaped = (text: string): string => text.replace(/[^\w]/g, '\\$&');

export class NodeNames {
  /** The role of each name and host name. */
  readonly roles = new Map<string, string>();
  /** By `table.column`: the texts that came before a process id there. */
  readonly places = new Map<string, readonly string[]>();
  #pids = new Set<string>();
  #pattern: { readonly size: number; readonly names: RegExp } | undefined;

  know({ nodes, pids }: NodeIdentities): void {
    for (const { role, names } of nodes) for (const name of names) this.roles.set(name, role);
    this.#pids = new Set(pids.filter((pid) => pid >= pidMin).map(String));
  }

  /** `isNew` takes a `table.column`. One that an earlier journey has written stays as it was compared then. */
  learn(runs: Runs, isNew: (name: string) => boolean): void {
    for (const [name, byRun] of valuesBy(runs, ({ table }, column) => [`${table}.${column}`])) {
      const written = byRun.map((values) => values.filter((value) => value !== 'null' && value !== ''));
      if (!isNew(name) || this.places.has(name) || written.some(({ length }) => length === 0)) continue;
      const found = written.flat().map((value) => {
        const text = this.#withRoles(name, value);
        return { hasName: text !== value, prefixes: this.#prefixesIn(name, text) };
      });
      if (found.every(({ hasName, prefixes }) => hasName || prefixes.length > 0))
        this.places.set(name, [...new Set(found.flatMap(({ prefixes }) => prefixes))]);
    }
  }

  masked(change: Change): Change {
    if (this.places.size === 0) return change;
    const cells = [...change.cells].map(
      ([column, value]) => [column, this.#shown(`${change.table}.${column}`, value)] as const,
    );
    return { ...change, cells: new Map(cells) };
  }

  #shown(name: string, value: string): string {
    const prefixes = this.places.get(name);
    if (prefixes === undefined) return value;
    const text = this.#withRoles(name, value);
    if (onlyNode.test(name)) return text === value && prefixes.length === 0 ? value : text.replace(withDigits, '*');
    return text.replace(/\d+/g, (number, at: number) => (prefixes.includes(text.slice(0, at)) ? '*' : number));
  }

  /** A name without a digit, such as `shipping`, may also be a state. */
  #withRoles(name: string, value: string): string {
    if (this.roles.size === 0) return value;
    if (this.#pattern?.size !== this.roles.size) {
      const names = [...this.roles.keys()].sort((a, b) => b.length - a.length).map(escaped);
      this.#pattern = {
        size: this.roles.size,
        names: new RegExp(`(?<![a-z\\d])(?:${names.join('|')})(?![a-z\\d]|-\\*)`, 'gi'),
      };
    }
    return value.replace(this.#pattern.names, (found) => {
      const role = this.roles.get(found);
      return role !== undefined && (/\d/.test(found) || onlyNode.test(name)) ? `${role}-*` : found;
    });
  }

  #prefixesIn(name: string, text: string): readonly string[] {
    return [...text.matchAll(/\d+/g)]
      .filter(([number]) => this.#pids.has(number))
      .map(({ index }) => text.slice(0, index))
      .filter((prefix) => onlyNode.test(name) || beforePid.test(prefix));
  }
}
