/** Asks for ids. None may be given out twice. */
import { workloadFrom } from './define.ts';

export const uniqueIds = workloadFrom({
  name: 'unique-ids',
  description: 'Asks for ids, of which none may be given out twice.',
  checkers: ['unique-ids', 'availability', 'latency', 'stats'],
  rate: 200,
  clients: 10,
  operations: {
    generate: {
      result: (answer) => {
        if (typeof answer === 'string' || typeof answer === 'number') return answer;
        throw new Error(`expected an id, a string or a number, got ${JSON.stringify(answer)}`);
      },
    },
  },
  next: () => ({ f: 'generate' }),
});
