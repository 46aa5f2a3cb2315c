/** The text of one entry of a file: a line, or a form of EDN. */
export interface Form {
  readonly text: string;
  /** The line on which it begins, from 1. */
  readonly line: number;
}
