/**
 * An object whose optional properties are assigned one by one. Code that runs for every operation or request builds
 * objects this way, because `...` and `defined` take V8 many times as long.
 */
export type Draft<Properties> = { -readonly [Name in keyof Properties]: Properties[Name] };
