// A user sends a message to a room, and retries. Her next incremental /sync is read back.
import { compose, defineJourney, defineTarget } from 'seamproof';

export default defineTarget({
  name: 'synapse',
  ...compose(new URL('compose.yaml', import.meta.url), { privateFiles: true }),
  clientRole: 'synapse',
  horizon: '5s',
  readyWithinMs: 180_000,
});

const api = '/_matrix/client/v3';

export const send = defineJourney({
  name: 'send',
  async run(t) {
    // Registering and making a room take over 300 requests to the database, which would all be seams.
    const { headers, room } = await t.withoutFaults(async () => {
      const registered = await t.fetch(`${api}/register`, {
        method: 'POST',
        json: { username: `u${t.id('user').toLowerCase()}`, password: 'test-only', auth: { type: 'm.login.dummy' } },
      });
      const { access_token } = (await registered.json()) as { access_token: string };
      const headers = { authorization: `Bearer ${access_token}` };
      const created = await t.fetch(`${api}/createRoom`, { method: 'POST', headers, json: { name: t.id('room') } });
      const { room_id } = (await created.json()) as { room_id: string };
      const sync = `${api}/sync?set_presence=offline`;
      const { next_batch } = (await (await t.fetch(sync, { headers })).json()) as { next_batch: string };
      await t.readBack(`${sync}&since=${next_batch}`, { headers });
      return { headers, room: encodeURIComponent(room_id) };
    });
    await t.fetch(`${api}/rooms/${room}/send/m.room.message/${t.id('txn')}`, {
      method: 'PUT',
      headers,
      json: { msgtype: 'm.text', body: 'hello' },
      retry: '30s', // The transaction id in the path makes this safe.
    });
  },
});
