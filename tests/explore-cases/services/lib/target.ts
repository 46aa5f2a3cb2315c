/** What the targets of the services have in common. The harness runs in the folder of the compose file. */
import { compose, defineJourney, defineTarget, type StandIn, type StandInHandler, standIn } from 'seamproof';

export const shop = (horizon: `${number}s`, standIns: Readonly<Record<string, StandIn>> = {}) =>
  defineTarget({ name: 'shop', ...compose('compose.yaml'), clientRole: 'api', horizon, standIns });

export const accept: StandInHandler = () => Response.json({});
export const create: StandInHandler = (_request, { id }) => Response.json({ id });

export const mail = { 'mail.example': standIn({ routes: { 'POST /send': accept } }) };

/** A journey of one request, which posts a fresh id to `path`. */
export const posting = (name: string, path: string, options: { readonly retry?: true } = {}) =>
  defineJourney({
    name,
    run: (t) => t.fetch(path, { method: 'POST', json: { id: t.id('order') }, ...options }),
  });

export const lastSeat = defineJourney({
  name: 'last-seat',
  async run(t) {
    const book = (customer: string) => () => t.fetch(`/book/${customer}`, { method: 'POST' });
    await t.race({ ann: book('ann'), bob: book('bob') });
  },
});
