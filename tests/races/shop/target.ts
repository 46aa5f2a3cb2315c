import { compose, defineJourney, defineTarget, type Journey } from 'seamproof';

export default defineTarget({
  name: 'racing-shop',
  ...compose(new URL('compose.yaml', import.meta.url)),
  clientRole: 'api',
  horizon: '2s',
});

const post = { method: 'POST' };

const alone = (name: string): Journey =>
  defineJourney({ name, run: (t) => t.fetch(`/${name}/${t.id('thing')}`, post) });

const ofTwo = (name: string): Journey =>
  defineJourney({
    name,
    async run(t) {
      await t.fetch(`/setup/${t.id('thing')}`, post);
      const actor = (who: string) => () => t.fetch(`/${name}/${t.id('thing')}/${who}`, post);
      await t.race({ ann: actor('ann'), bob: actor('bob') });
    },
  });

export const signup = alone('signup');
export const ship = alone('ship');
export const seat = ofTwo('seat');
export const deposit = ofTwo('deposit');
export const oncall = ofTwo('oncall');
export const tip = ofTwo('tip');
