import { defineJourney } from 'seamproof';

/** The seat is seeded, so only a restore brings it back. */
export const lastSeat = defineJourney({
  name: 'last-seat',
  async run(t) {
    const book = (customer: string) => () => t.fetch(`/seats/${customer}`, { method: 'POST' });
    await t.race({ ann: book('ann'), bob: book('bob') });
  },
});
