/** Lines that a test wants at the end of the output, where people look. `summary-reporter.ts` collects them. */

export const notePattern: RegExp = /^(?:Skipped|Repeated) .*$/gm;

export function note(kind: 'Skipped' | 'Repeated', text: string): void {
  console.warn(`${kind} ${text}`);
}
