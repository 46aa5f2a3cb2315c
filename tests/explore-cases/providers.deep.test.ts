/** Services that call providers through their official SDKs, without a target file. */
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { loadBaseline } from '../../checkers/effects/index.ts';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { explore, patient, projectOf } from './support/project.ts';
import { expectFinding, expectVerdict } from './support/verdicts.ts';

const flags = {
  command: './journey.sh',
  horizon: '1s',
  only: ['duplicate api.stripe.com>api POST /stripe #3'],
  more: ['--stripe-webhook', '/stripe'],
};

describe.runIf(hasOwnNetworksAnd('redis-server') && hasOwnNetworksAnd('curl'))('a shop with providers', patient, () => {
  it('mails its receipt twice if it gives Resend no key', async () =>
    expectFinding(
      await explore('checkout-page', { ...flags, options: { MISTAKE: 'no-key' } }),
      'doubled',
      /api\.resend\.com\/mails/,
    ));

  it('holds with a key, and has its charge only after the step that pays', async () => {
    const report = await explore('checkout-page', flags);
    expectVerdict(report, 'valid');
    const [{ states = [] } = {}] = report.exploration.journeys.map(loadBaseline);
    expect(states.findIndex((state) => state.some(({ table }) => table === 'api.stripe.com/charges'))).toBe(3);
  });

  it('gets stand-ins for its packages, and may ask a language model twice', async () => {
    const project = await projectOf('other-providers');
    const packages = ['@anthropic-ai/sdk', '@sendgrid/mail', 'openai', 'postmark'];
    const dependencies = Object.fromEntries(packages.map((name) => [name, '*']));
    writeFileSync(project.file('package.json'), JSON.stringify({ dependencies }));
    for (const name of packages) {
      const link = project.file(`../node_modules/${name}`);
      mkdirSync(path.dirname(link), { recursive: true });
      symlinkSync(path.resolve(import.meta.dirname, '../../node_modules', name), link);
    }
    const only = ['lost-response api>api.openai.com', 'lost-response api>api.anthropic.com'];
    expectVerdict(await project.explore({ command: './journey.sh', horizon: '1s', only }), 'valid');
  });

  it('hears in one run of all routes, parameters and hosts that are missing', async () => {
    const project = await projectOf('checkout-page');
    const { code, stdout, stderr } = await project.run({ ...flags, options: { MISTAKE: 'unknown-calls' } });
    expect(code).toBe(2);
    for (const name of ['/v1/tax_rates', '/v1/coupons', 'discounts.coupon', 'crm.example', 'chat.example'])
      expect(stdout + stderr).toContain(`${name}'`);
  });
});
