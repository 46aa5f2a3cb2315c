/**
 * The names of a command's parts. A command that cleans up or prepares between its steps is several journeys: `pays`,
 * `pays--part-2`, and so on. What a user says about `pays` holds for all of them, and for `pays--declined`.
 */

const suffix = /(?<=^[\w-]+)--part-(\d+)(?=$|:)/;
const declined = /(?<=^[\w-]+)--declined(?=$|:)/;

/** `part` counts from 1. */
export const nameOfPart = (command: string, part: number): string =>
  part === 1 ? command : `${command}--part-${part}`;

export const partOf = (journey: string): number => Number(suffix.exec(journey)?.[1] ?? 1);

/** Takes the name of a journey, or of a trial. */
export const withoutPart = (name: string): string => withoutDecline(name).replace(suffix, '');

/** The same journey with a card that is declined once. */
export const nameOfDeclined = (journey: string): string => `${journey}--declined`;

export const withoutDecline = (name: string): string => name.replace(declined, '');
