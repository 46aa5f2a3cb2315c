/** Tells from the name of a field that the reader doesn't use what it may hold. */
import { wordsOf } from './other-fields.ts';

/** These names aren't always the result: `ret` may be a return code, and `res` a resource. */
const resultNames =
  /^(?:ret|retval|out|res|resp|response|reply|answer|got|observed|(?:return|returned|read|result|output) ?val(?:ue)?)$/;
/** If such a field is false, the system answered no. */
const effectNames =
  /^(?:(?:is|was) )?(?:applied|acquired|granted|released|reserved|written|stored|succeeded|successful)$/;
const swapNames = /^(?:(?:is|was) )?(?:swapped|exchanged|matched|cas (?:ok|success|succeeded))$/;
/** If such a field is false, the client doesn't know of an effect. */
const confirmedNames = /^(?:(?:is|was) )?(?:ack|acked|acknowledged|confirmed|committed)$/;
/** The same if such a field is true. */
const failureNames =
  /^(?:(?:is|was|has) )?(?:fail|failed|failure|error|errored|aborted|rejected|crashed|timed? ?out|indeterminate|unknown)$/;
/** Such a number says how the operation ended. */
const statusNames = /^(?:(?:http|grpc|response|result|return|exit|error|err|status) ?)*(?:code|status|rc|errno)$/;
/** Such a number may also be about something else, as in `area_code`. */
const codeNames = /\b(?:code|status|rc|errno)$/;

export type Role = 'result' | 'effect' | 'swap' | 'confirmed' | 'failure' | 'status' | 'code' | 'unknown';

const roles: readonly (readonly [Role, RegExp])[] = [
  ['result', resultNames],
  ['effect', effectNames],
  ['swap', swapNames],
  ['confirmed', confirmedNames],
  ['failure', failureNames],
  ['status', statusNames],
  ['code', codeNames],
];

export type RoleOf = (name: string) => Role;

/** The test remembers its answers, because the names repeat in every entry. */
export function roleTest(): RoleOf {
  const known = new Map<string, Role>();
  return (name) => {
    if (!known.has(name)) known.set(name, roles.find(([, names]) => names.test(wordsOf(name)))?.[0] ?? 'unknown');
    return known.get(name) as Role;
  };
}
