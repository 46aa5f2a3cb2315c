/** Lines that programs print when their own state is impossible, or when no code handled an error. */

export interface LogPattern {
  /** What a match means, for the reader. */
  readonly meaning: string;
  readonly pattern: RegExp;
  /** The line is printed after its stack trace, not before it. */
  readonly endsTrace?: true;
  /** It says only that an error ended the program, which one with a restart policy may rely on. */
  readonly isCrash?: true;
}

/** None of these matches errors that a program handles, retries or reports to its caller. */
export const defaultLogPatterns: readonly LogPattern[] = [
  {
    meaning: 'memory that ran out or was damaged',
    pattern: /\bheap out of memory\b|\bsegmentation fault\b|\bdouble free or corruption\b/i,
  },
  // Go prints `panic: …` and `fatal error: …`, Rust `thread … panicked at …`.
  { meaning: 'a panic', pattern: /\bpanic(?:ked)?(?:: | at )|^fatal error: /i, isCrash: true },
  { meaning: 'a failed assertion', pattern: /\bassert(?:ion)? (?:failed|failure)\b|\bAssertionError\b/i },
  { meaning: 'a broken invariant', pattern: /\binvariant (?:is |was )?(?:violated|broken)\b|\binvariant violation\b/i },
  // `checked for corrupt data` and `no data corruption` don't match, because they report no damage.
  {
    meaning: 'corrupted data',
    pattern: /(?<!\b(?:no|without|for) )(?:\bdata corruption\b|\bcorrupt(?:ed)? (?:data|record|page|log)\b)/i,
  },
  {
    meaning: 'an exception nobody caught',
    pattern:
      /\bunca(?:ught|tched) exception\b|\bunhandled(?:promise)?rejection\b|\bunhandled (?:promise )?rejection\b|^Exception in thread "/i,
    isCrash: true,
  },
  // After such an exception, Node.js prints its version alone on a line and exits.
  { meaning: 'an exception nobody caught', pattern: /^Node\.js v\d+\.\d+\.\d+\s*$/, endsTrace: true, isCrash: true },
];
