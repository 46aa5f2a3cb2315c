/** A part of a target whose members aren't validated, because released versions accepted anything there. */
import { z } from 'zod';

/** The schema still names the members, so that a misspelled one gets a note. The type keeps the list complete. */
export function loosePart<Part>(members: Record<keyof NonNullable<Part>, true>): z.ZodType {
  const shape = Object.fromEntries(Object.keys(members).map((name) => [name, z.unknown().optional()]));
  return z.looseObject(shape).optional();
}

/** `undefined` if the schema is that of no such part. */
export function membersOf(schema: z.ZodType): readonly string[] | undefined {
  const inner = schema instanceof z.ZodOptional ? schema.unwrap() : schema;
  return inner instanceof z.ZodObject ? Object.keys(inner.shape) : undefined;
}

/** Finds parts of a target that can have no effect, each with the reason. `roles` are those of its nodes. */
export type FindIneffective = (target: object, roles: readonly string[]) => readonly (readonly [string, string])[];
