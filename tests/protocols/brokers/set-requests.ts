/** How clients call `set-service.mjs`. */
import type { TargetDefinition } from 'seamproof';

export const requests: NonNullable<TargetDefinition['requests']> = {
  add: ({ value }) => ({ method: 'POST', path: `/${value}` }),
  read: () => ({ method: 'GET', path: '/', accept: (body) => body }),
};
