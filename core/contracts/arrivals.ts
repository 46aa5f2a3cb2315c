/**
 * How the operations of a run are spread over time. `poisson`: each comes by itself. `bursts`: those of a second come
 * at once. `mixed`: one second in three is a burst.
 */
export const arrivalPatterns = ['poisson', 'bursts', 'mixed'] as const;
export type Arrivals = (typeof arrivalPatterns)[number];
