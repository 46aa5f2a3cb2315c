/**
 * A test may make up its amounts and names. Masked as "always different", a balance would hide a second debit. So a
 * column that follows what the customer has sent is shown by that: `balance=-$amount`, and twice `-2×$amount`.
 */
import { type Change, evaluate, type Formula, rounded, textOfFormula } from '../../../checkers/effects/index.ts';
import { combinations, formulaFor, isNumber, type Sample } from './fit.ts';

/** A text goes by the name under which it was sent. */
type Echo = Formula | string;
type Sent = Sample['sent'];

/** How often each part of a formula may have been applied. The usual comes first, in case two give the same. */
const multiples = [1, 0, 2, 3];
/** Of one column. With more, some formula fits by chance. */
const valuesMax = 8;

const nothing: Sent = new Map();

/** A row that all customers share has a formula of its own, since two quantities may be equal by chance. */
function placesOf({ by, table, is, key }: Change, column: string): readonly string[] {
  const place = `${by?.journey}\n${table}.${column}`;
  return is === 'changed' ? [`${key}\n${place}`, place] : [place];
}

const gives = (echo: Echo, value: string, sent = nothing): boolean =>
  typeof echo === 'string' ? sent.get(echo) === value : evaluate(echo, sent) === Number(value);

interface Cell {
  readonly row: Change;
  readonly place: string;
  readonly value: string;
}

function cellsByPlace(changes: readonly Change[]): ReadonlyMap<string, readonly Cell[]> {
  const cells = changes.flatMap((row) =>
    [...row.cells].flatMap(([column, value]) => placesOf(row, column).map((place) => ({ row, value, place }))),
  );
  return Map.groupBy(cells, ({ place }) => place);
}

export class Echoes {
  /** By journey and column. Empty: it follows what was sent, and a mask hides no write of it. */
  readonly known = new Map<string, readonly Echo[]>();

  /** `ends`: what runs of one journey have changed in the end. `paths`: what some have at any moment, the end last. */
  learn(ends: readonly (readonly Change[])[], paths: readonly (readonly Change[])[]): void {
    const runs = ends.map(cellsByPlace);
    const traced = paths.map(cellsByPlace);
    for (const place of runs[0]?.keys() ?? []) {
      const samples = runs.map((run): Sample => {
        const cells = run.get(place) ?? [];
        return { sent: cells[0]?.row.by?.sent ?? nothing, values: [...new Set(cells.map(({ value }) => value))] };
      });
      const passed = traced.map((run) => run.get(place) ?? []);
      const echoes = echoesIn(samples).filter((echo) => !passed.every((cells) => comesFirst(echo, cells)));
      if (echoes.length === 0) continue;
      // A number in a new row may be a sum, as an upsert makes it. But two that are equal by chance would be mixed up.
      const isNeeded = passed.some(isWrittenOver) || (echoes.length === 1 && typeof echoes[0] !== 'string');
      this.known.set(place, isNeeded ? echoes : []);
    }
  }

  /** `undefined`: this column follows nothing. */
  shown(row: Change, column: string, value: string): string | undefined {
    const usual = placesOf(row, column)
      .map((place) => this.known.get(place))
      .find(Boolean);
    if (usual === undefined) return undefined;
    const fits = (echo: Echo): boolean => gives(echo, value, row.by?.sent);
    const echo = usual.find(fits) ?? usual.flatMap(variantsOf).find(fits);
    if (echo === undefined) return '*';
    return typeof echo === 'string' ? `$${echo}` : textOfFormula(echo);
  }

  /** Takes `table.column`. */
  shows(name: string): boolean {
    return [...this.known].some(([place, { length }]) => length > 0 && place.endsWith(`\n${name}`));
  }

  /** Nothing tells whose amount a row has, once two customers have sent one each. */
  maskAll(): void {
    for (const place of this.known.keys()) this.known.set(place, []);
  }
}

function echoesIn(samples: readonly Sample[]): readonly Echo[] {
  const [first] = samples;
  if (first === undefined || samples.some(({ values }) => values.length > valuesMax)) return [];
  const isInAll = (name: string): boolean =>
    samples.every(({ sent, values }) => values.some((one) => gives(name, one, sent)));
  return first.values
    .filter((value) => !samples.every(({ values }) => values.includes(value)))
    .flatMap((value): Echo | readonly Echo[] => {
      if (isNumber(value)) return formulaFor(Number(value), samples) ?? [];
      return [...first.sent.keys()].find((name) => gives(name, value, first.sent) && isInAll(name)) ?? [];
    });
}

/** The system had the value before it was sent, so the customer has only passed it back, as a code from a mail. */
function comesFirst(echo: Echo, cells: readonly Cell[]): boolean {
  const allSent = cells.at(-1)?.row.by?.sent;
  return cells.some(({ row, value }) => gives(echo, value, allSent) && !gives(echo, value, row.by?.sent));
}

const isWrittenOver = (cells: readonly Cell[]): boolean =>
  cells.some(({ row, value }) => row.is === 'changed' && isNumber(value)) ||
  [...Map.groupBy(cells, ({ row }) => row.key).values()].some(
    (ofRow) => new Set(ofRow.map(({ value }) => value)).size > 1,
  );

/** With some of its parts left out, or applied again. */
function variantsOf(echo: Echo): readonly Formula[] {
  if (typeof echo === 'string') return [];
  return combinations([multiples, ...echo.terms.map(() => multiples)]).map(([ofConstant = 1, ...ofTerms]) => ({
    constant: rounded(ofConstant * echo.constant),
    terms: echo.terms
      .map(({ factor, names }, at) => ({ factor: rounded(factor * (ofTerms[at] ?? 1)), names }))
      .filter(({ factor }) => factor !== 0),
  }));
}
