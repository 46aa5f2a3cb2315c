/**
 * Turns changes into effects that can be compared. A mask can blind the judge, so a column is masked only if it differs
 * in *all* fault-free runs, and only its digits if that is enough. `steady-cells.ts` and `echoes.ts` take masks off.
 */

import {
  areSameState,
  type Change,
  type Effect,
  isAmong,
  libraryOf,
  libraryOfRow,
  namesId,
  outdated,
  type Rulings,
  type Runs,
  tablesOf,
  withColumns,
  withoutLibraryData,
  wordOf,
} from '../../../checkers/effects/index.ts';
import { addAll, type Collections } from '../../../core/util/add-all.ts';
import { References } from './cursors.ts';
import { Echoes } from './echoes.ts';
import { quantitiesIn, withQuantities } from './epochs.ts';
import { SteadyFiles } from './files.ts';
import { isNumber } from './fit.ts';
import { FrameworkData } from './framework-data.ts';
import { IdKeys } from './id-keys.ts';
import { NodeNames } from './node-names.ts';
import { PassingTokens } from './passing-tokens.ts';
import { Pointers } from './pointers.ts';
import { slotsIn, withSlots } from './slots.ts';
import { SteadyCells, valuesBy } from './steady-cells.ts';
import { Words } from './words.ts';

const valueLengthMax = 40;

const withoutDigits = (value: string): string => value.replace(/(?:^[+-])?\d+(?:\.\d+)?/g, '*');

type MaskLessons = Collections<string>;

export class Masks {
  /** By `table.column`. */
  readonly #masks = new Map<string, 'digits' | 'all'>();
  readonly #written = new Set<string>();
  /** The same with the tables of which nothing that a run changes is compared. */
  readonly #touched = new Set<string>();
  /** Tables and columns that vary without faults, or can't be tied to a customer. */
  readonly #suspected = new Set<string>();
  readonly #varying = new Set<string>();
  /** The columns whose numbers only look like times. */
  readonly #quantities = new Set<string>();
  readonly references = new References();
  readonly #files = new SteadyFiles();
  readonly #keys = new IdKeys();
  readonly #steady = new SteadyCells();
  readonly #echoes = new Echoes();
  readonly #tokens = new PassingTokens();
  readonly nodes = new NodeNames();
  readonly pointers = new Pointers();
  readonly words = new Words((name) => this.#masks.has(name));
  readonly #frameworks: FrameworkData;
  /** Why tables and columns were left out without a question. Forks add to the same. */
  readonly reasons: Map<string, string>;
  /** Those whose bookkeeping was left out. */
  readonly libraries = new Set<string>();
  readonly #known: MaskLessons = {
    masks: this.#masks,
    written: this.#written,
    words: this.words.written,
    touched: this.#touched,
    suspected: this.#suspected,
    varying: this.#varying,
    quantities: this.#quantities,
    followed: this.references.followed,
    layouts: this.#files.layouts,
    objects: this.#keys.objects,
    libraries: this.libraries,
    naming: this.#steady.naming,
    steady: this.#steady.places,
    echoes: this.#echoes.known,
    tokens: this.#tokens.usual,
    roles: this.nodes.roles,
    nodes: this.nodes.places,
    pointers: this.pointers.places,
    newest: this.pointers.newest,
  };
  /** By the accept file, as a framework's bookkeeping, or because a person is asked about it. */
  readonly isIgnored: (name: string) => boolean;
  readonly #comparesLibraries: boolean;
  readonly isNamed: (name: string) => boolean;

  constructor(
    isIgnored: Rulings['isIgnored'],
    comparesLibraries = false,
    isNamed: Rulings['isNamed'] = () => false,
    reasons = new Map<string, string>(),
  ) {
    this.isNamed = isNamed;
    this.#comparesLibraries = comparesLibraries;
    this.reasons = reasons;
    this.#frameworks = new FrameworkData((name) => comparesLibraries || isNamed(name), reasons);
    Object.assign(this.#known, { frameworks: this.#frameworks.tables, reasons });
    this.isIgnored = (name) =>
      this.#suspected.has(name) || isIgnored(name) || this.#frameworks.excuses(name, 'bookkeeping');
  }

  /** Is it known already that writes to this table or `table.column` go unseen? */
  isKnownBlind(name: string): boolean {
    return this.isIgnored(name) || this.#frameworks.excuses(name, 'opaque');
  }

  get names(): readonly string[] {
    const names = new Set([...this.#masks.keys(), ...this.nodes.places.keys()]);
    return [...names].filter((name) => !this.#echoes.shows(name) && !this.reasons.has(name)).sort();
  }

  /** As plain data. */
  get lessons(): MaskLessons {
    return structuredClone(this.#known);
  }

  /** Returns the function that undoes this, and all that was learned since. */
  adopt(lessons: MaskLessons): () => void {
    return addAll(this.#known, lessons);
  }

  /** A copy that learns on by itself, so that a race doesn't change how failures are judged. */
  fork(isOfOneCustomer: boolean): Masks {
    const copy = new Masks(this.isIgnored, this.#comparesLibraries, this.isNamed, this.reasons);
    copy.adopt({ ...this.lessons, touched: new Set(), suspected: new Set(), libraries: new Set(), newest: new Map() });
    if (!isOfOneCustomer) copy.#echoes.maskAll();
    return copy;
  }

  /** Does any fault-free run write this table? */
  isWritten(table: string): boolean {
    return this.#written.has(table);
  }

  /**
   * Is nothing of this table compared, or only what a library's jobs need, or does a run change only ignored columns?
   */
  leavesOut(table: string): boolean {
    return this.isIgnored(table) || this.isOfLibrary(table) || (this.#touched.has(table) && !this.isWritten(table));
  }

  isOfLibrary(name: string): boolean {
    return !this.#comparesLibraries && libraryOf(name) !== undefined;
  }

  /** `runs`: what the same journey has changed in the end. */
  learn(runs: Runs): void {
    this.#frameworks.learn(runs);
    for (const name of quantitiesIn(runs)) this.#quantities.add(name);
    this.references.learn(runs);
    this.#files.learn(runs);
    this.#keys.learn(runs);
    this.#learn(runs, (values) => values);
    const slots = slotsIn(runs).filter((name) => this.#written.has(name));
    for (const name of slots) this.#masks.set(name, 'all');
    this.#steady.learn(runs.map((changes) => this.compared(withSlots(changes, slots))));
  }

  /**
   * `ends`: of all fault-free runs of a journey. `paths`: all that some have changed at any moment, the end last. Other
   * journeys have run since `warmUp`, so it shows what depends on them. `pauses`: the states between two steps.
   */
  learnValues(ends: Runs, paths: Runs, warmUp: readonly Change[], pauses: Runs = []): void {
    const compared = (runs: Runs): Runs => runs.map((changes) => this.compared(changes));
    this.#echoes.learn(compared(ends), compared(paths));
    this.#tokens.learn(compared(ends), compared(paths));
    this.words.learn([...ends, ...paths]);
    this.pointers.learn(compared(ends), compared(paths), compared(pauses));
    this.#steady.narrow(compared([...ends, warmUp]));
    this.#steady.narrow(compared(paths));
  }

  /** `runs`: all that it has changed at some moment. Two runs can differ by chance, so they overrule nothing. */
  learnPassing(runs: Runs): void {
    this.references.learnPassing(runs.flat());
    const known = new Set(this.#written);
    const isNew = ({ table }: Change, column: string): boolean => !known.has(`${table}.${column}`);
    const news = runs.map((all) =>
      all.map((change) => withColumns(this.#withNumbersRead(change), (column) => isNew(change, column))),
    );
    this.#learn(news, (values) => [...new Set(values)]);
  }

  #learn(runs: Runs, counted: (values: string[]) => string[]): void {
    const compare = (): Runs => runs.map((changes) => this.compared(changes));
    this.nodes.learn(compare(), (name) => !this.#written.has(name));
    const compared = compare();
    for (const { table } of runs.flat()) this.#touched.add(table);
    for (const { table } of compared.flat()) this.#written.add(table);
    for (const [name, byRun] of valuesBy(compared, ({ table }, column) => [`${table}.${column}`])) {
      this.#written.add(name);
      const variants = (shown: (value: string) => string): number =>
        new Set(byRun.map((values) => counted(values.map(shown)).sort().join('\n'))).size;
      if (variants(String) < runs.length || byRun.some((values) => values.length === 0)) continue;
      this.#masks.set(name, variants(withoutDigits) === 1 ? (this.#masks.get(name) ?? 'digits') : 'all');
    }
  }

  /**
   * Leaves out what still differs among these runs of one journey: columns if that is enough, otherwise their table.
   * Returns their names. That may be bookkeeping or two workers that race, so a person must be asked.
   */
  suspect(runs: Runs): readonly string[] {
    const names = tablesOf(this.compared(runs.flat())).flatMap((table) => {
      const ofTable = runs.map((changes) =>
        changes.filter((change) => change.table === table).map((change) => this.#withNumbersRead(change)),
      );
      const variesIn = (isKept: (column: string) => boolean): boolean =>
        this.differ(ofTable.map((changes) => changes.map((change) => withColumns(change, isKept))));
      if (!variesIn(() => true)) return [];
      const columns = new Set(ofTable.flat().flatMap(({ cells }) => [...cells.keys()]));
      const varying = [...columns].filter((column) => variesIn((other) => other === column));
      const variesWithout = (more?: string): boolean => variesIn((one) => one !== more && !varying.includes(one));
      // Rows may swap their values, as two jobs do their workers. Such a column is the same in all runs by itself.
      const swapped = variesWithout() ? [...columns].filter((column) => !variesWithout(column)) : undefined;
      return swapped?.length === 0 ? table : [...varying, ...(swapped ?? [])].map((column) => `${table}.${column}`);
    });
    this.leaveOut(names);
    for (const name of names) this.#varying.add(name);
    return names;
  }

  /** As `table.column`: the masks that were taken off in these effects. */
  unmaskedIn(effects: readonly Effect[]): readonly string[] {
    const names = effects.flatMap(({ table, cells }) =>
      [...cells].flatMap(([column, value]) => (value.includes('*') ? [] : `${table}.${column}`)),
    );
    return [...new Set(names)].filter((name) => this.#masks.has(name));
  }

  /** As `table.column`: the numbers that these changes move by an amount that is masked. */
  maskedSums(changes: readonly Change[]): readonly string[] {
    return this.compared(changes).flatMap((row) =>
      [...row.cells].flatMap(([column, value]) => {
        const isSum = row.kind === 'rows' && row.is === 'changed' && isNumber(value) && !namesId(column);
        return isSum && this.#shown(row, column, value, new Set()) === '*' ? `${row.table}.${column}` : [];
      }),
    );
  }

  /**
   * Is this `table.column` left out only because it varies without faults? The accept file has not ruled on it then.
   */
  varies(name: string): boolean {
    return this.#varying.has(name);
  }

  /** Takes tables and `table.column`, about which a person is asked. */
  leaveOut(names: readonly string[]): void {
    for (const name of names) this.#suspected.add(name);
  }

  /** Once the baseline is learned, the same changes have the same effects until this grows. */
  get leftOutCount(): number {
    return this.#suspected.size;
  }

  /** Do these runs have different effects? */
  differ(runs: Runs): boolean {
    const [first = [], ...others] = runs.map((changes) => this.effectsOf(changes));
    return others.some((other) => !areSameState(first, other));
  }

  /** Without what is ignored, suspected, or the bookkeeping of a library. */
  compared(changes: readonly Change[]): readonly Change[] {
    return this.#files.among(changes).flatMap((raw) => {
      const given = this.nodes.masked(this.#withNumbersRead(raw));
      const library = this.#comparesLibraries ? undefined : libraryOfRow(given);
      if (library !== undefined) this.libraries.add(library);
      const change = library === undefined ? given : withoutLibraryData(given, this.isNamed);
      if (this.isIgnored(given.table) || change === undefined) return [];
      const kept = withColumns(
        change,
        (column) => !this.isIgnored(`${change.table}.${column}`) && !this.#isMeasured(change, column),
      );
      return kept.is === 'changed' && kept.cells.size === 0 ? [] : kept;
    });
  }

  /** An interval of PostgreSQL comes in parts. One that was measured has seconds only when the machine is slow. */
  #isMeasured(row: Change, column: string): boolean {
    if (row.kind !== 'rows' || !column.endsWith('.seconds')) return false;
    const name = `${row.table}.${column}`;
    if (!this.#masks.has(name.replace(/seconds$/, 'milliseconds')) || this.isNamed(name)) return false;
    this.reasons.set(name, 'part of a duration that differs in every run');
    return true;
  }

  /** Has nothing but `cells` then, so that a column which is taken out of those stays out. */
  #withNumbersRead(change: Change): Change {
    if (change.cursors === undefined && change.epochs === undefined) return this.#keys.masked(change);
    const { cursors: _, epochs: __, ...plain } = change;
    const cells = this.references.withoutGaps(withQuantities(change, this.#quantities), this.isNamed);
    return this.#keys.masked({ ...plain, cells });
  }

  /** Without keys, which may be secrets such as the token of a session. */
  effectsOf(changes: readonly Change[]): readonly Effect[] {
    return this.keyedEffectsOf(changes).map(({ table, kind, is, cells, messages = 1 }) => ({
      table,
      kind,
      is,
      cells,
      ...(messages > 1 && { messages }),
    }));
  }

  keyedEffectsOf(changes: readonly Change[]): readonly (Effect & Pick<Change, 'key'>)[] {
    const newKeys = new Set(changes.flatMap(({ is, key }) => (is === 'added' ? simpleKeyIn(key) : [])));
    const compared = this.compared(changes);
    const isOutdated = this.pointers.outdatedIn(compared);
    const effects = compared.map((change) => {
      const cells = [...change.cells]
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .map(
          ([column, value]) =>
            [column, isOutdated(change, column) ? outdated : this.#shown(change, column, value, newKeys)] as const,
        );
      return { ...change, cells: new Map(cells) };
    });
    return effects.filter((effect, at) => effect.kind !== 'topic' || !isAmong(effect, effects.slice(0, at)));
  }

  /** `newKeys`: of the rows that were added with it. A value that equals one is that row's id. */
  #shown(row: Change, column: string, given: string, newKeys: ReadonlySet<string>): string {
    const name = `${row.table}.${column}`;
    const isSteady = this.#steady.has(row, column);
    const echo = isSteady ? undefined : this.#echoes.shown(row, column, given);
    if (echo !== undefined) return echo;
    const isId = newKeys.has(given) || namesId(column);
    const isGuessed = !this.#written.has(name) && (isId || /\s/.test(given) || given.length > valueLengthMax);
    const mask = isSteady ? undefined : this.#masks.get(name);
    const isToken = mask === undefined && this.#tokens.has(row, column, given);
    if (mask === 'all' || isGuessed || isToken) return '*';
    return wordOf(mask === 'digits' ? withoutDigits(given) : given, valueLengthMax);
  }
}

/** The value of a key of one column. */
const simpleKeyIn = (key: string): readonly string[] => /^\["([^"]+)"\]$/.exec(key)?.slice(1) ?? [];
