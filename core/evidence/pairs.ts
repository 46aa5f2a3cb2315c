/** The faults that `random-pair` has drawn. The user has asked for none of them by name. */

/** `random-pair-3` for `random-pair-3-kill`. */
export const pairOf = ({ id }: { readonly id: string }): string | undefined => /^random-pair-\d+/.exec(id)?.[0];

export const isDrawn = (fault: { readonly id: string }): boolean => pairOf(fault) !== undefined;
