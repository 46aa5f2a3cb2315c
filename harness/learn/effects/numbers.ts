/**
 * Subtracts numbers of any type. A balance whose new value is masked as "always different" would hide a second debit.
 */

/** Not with leading zeros, as codes and telephone numbers have them. */
const decimal = /^(-?(?:0|[1-9]\d{0,39}))(?:\.(\d{1,40}))?$/;
/** Of a floating-point number. Behind them, its difference is a rounding error. */
const digitsMax = 6;

/** Such as `-10.5` or `+1`. `undefined`: they are not both numbers, as such or in text. */
export function differenceOf(was: unknown, is: unknown): string | undefined {
  if (typeof was === 'number' && typeof is === 'number') {
    const difference = Number((is - was).toFixed(digitsMax));
    if (difference !== 0 || is === was) return signed(String(difference));
  }
  const [old, now] = [was, is].map((value) => (typeof value === 'object' ? null : decimal.exec(String(value))));
  if (!old || !now) return undefined;
  const scale = Math.max(old[2]?.length ?? 0, now[2]?.length ?? 0);
  const unitsOf = ([, whole = '', fraction = '']: readonly string[]): bigint =>
    BigInt(whole + fraction.padEnd(scale, '0'));
  const units = unitsOf(now) - unitsOf(old);
  const digits = String(units < 0n ? -units : units).padStart(scale + 1, '0');
  const point = digits.length - scale;
  const text = `${digits.slice(0, point)}.${digits.slice(point)}`.replace(/\.?0*$/, '');
  return signed(units < 0n ? `-${text}` : text);
}

const signed = (text: string): string => (text === '0' || text.startsWith('-') ? text : `+${text}`);
