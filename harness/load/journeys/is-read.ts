/** Does a step of this name only read? Any GET or HEAD does, and a query of GraphQL. */
export const isRead = (step: string): boolean => /^(?:GET|HEAD) |^query [\w…]+(?:,|$)/.test(step);
