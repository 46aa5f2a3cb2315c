/**
 * An object whose optional members are assigned one by one. Code that runs for every operation or request builds objects this way, because `...` and
 * `defined` take V8 many times as long.
 */
export type Draft<Members> = { -readonly [Name in keyof Members]: Members[Name] };
