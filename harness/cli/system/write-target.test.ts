import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { writeTarget } from './write-target.ts';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'seamproof-write-target-'));
  const services = 'adminer: { image: adminer, ports: [8080] }, api: { build: ., command: node, ports: [80] }';
  writeFileSync(path.join(directory, 'compose.yaml'), `services: { ${services} }`);
});
afterEach(() => rmSync(directory, { recursive: true }));

describe('the target of a command without a target file', () => {
  it('leaves out a dashboard, as harness init does', () => {
    expect(readFileSync(writeTarget(directory, 'runs'), 'utf8')).toMatch(/without: \['adminer'\].*clientRole: 'api'/s);
  });

  it('has the stand-ins for mail that harness init writes, and guesses no provider', () => {
    const api = 'api: { command: node, ports: [80], environment: { PAY_URL: "https://pay.example" } }';
    writeFileSync(path.join(directory, 'compose.yaml'), `services: { mailpit: { image: axllent/mailpit }, ${api} }`);
    expect(readFileSync(writeTarget(directory, 'runs'), 'utf8')).toMatch(
      /without: \['mailpit'\].*mailpit: mailStandIn\(\),\s*\},/s,
    );
  });

  it.each([
    [
      'package.json',
      '{ "dependencies": { "resend": "6", "@ai-sdk/openai": "2", "postmark-like": "1" } }',
      ['resend', 'openai'],
    ],
    ['requirements.txt', '# no openai\nanthropic[bedrock]>=0.40', ['anthropic']],
    ['go.mod', 'require github.com/sendgrid/sendgrid-go/v4 v4.0.0', ['sendgrid']],
  ])('has the providers that %s names', (file, content, names) => {
    writeFileSync(path.join(directory, file), content);
    expect(readFileSync(writeTarget(directory, 'runs'), 'utf8').match(/(?<=providerStandIn\(')\w+/g)).toEqual(names);
    expect(readFileSync(writeTarget(directory, 'runs', {}, [], { isAttached: true }), 'utf8')).not.toContain('StandIn');
  });

  it('has the providers of a folder that a service mounts', () => {
    const api = 'api: { image: python, command: python, ports: [80], volumes: ["./app:/app"] }';
    writeFileSync(path.join(directory, 'compose.yaml'), `services: { ${api} }`);
    mkdirSync(path.join(directory, 'app'));
    writeFileSync(path.join(directory, 'app/requirements.txt'), 'openai');
    expect(readFileSync(writeTarget(directory, 'runs'), 'utf8')).toContain("providerStandIn('openai')");
  });

  it('leaves out a provider by its host', () => {
    writeFileSync(path.join(directory, 'requirements.txt'), 'openai\nresend');
    const write = (host: string): string => writeTarget(directory, 'runs', { without: [host] });
    expect(readFileSync(write('api.openai.com'), 'utf8').match(/api\.\w+\.com(?=')/g)).toEqual(['api.resend.com']);
    expect(() => write('api.stripe.com')).toThrow('there is no stand-in api.stripe.com');
  });

  it("sends Stripe's events to the service that has their secret, and refuses what is no path of a service", () => {
    const hooks = 'hooks: { command: node, expose: [81], environment: { STRIPE_WEBHOOK_SECRET: hunter2 } }';
    writeFileSync(path.join(directory, 'compose.yaml'), `services: { api: { command: node, ports: [80] }, ${hooks} }`);
    const textWith = (flag: string): string =>
      readFileSync(writeTarget(directory, 'runs', {}, [], { stripeWebhook: flag }), 'utf8');
    expect(textWith('/stripe')).toContain("  webhooks: { role: 'hooks', path: '/stripe' }");
    expect(textWith('api:/stripe')).toContain("  webhooks: { role: 'api', path: '/stripe' }");
    for (const wrong of ['', 'stripe', 'apy:/stripe']) expect(() => textWith(wrong)).toThrow(/--stripe-webhook/);
  });

  it('takes the options of compose, and lets clients call a service that is left', () => {
    const file = writeTarget(directory, 'runs', { without: ['api'], mountAsIs: ['./models'] });
    expect(readFileSync(file, 'utf8')).toMatch(
      /without: \['api'\].*mountAsIs: \['.\/models'\].*clientRole: 'adminer'/s,
    );
    expect(() => writeTarget(directory, 'runs', { without: ['apy'] })).toThrow(/"apy" to leave out, only adminer, api/);
  });

  it('keeps the folder that it makes out of git', () => {
    writeTarget(directory, 'runs');
    expect(readFileSync(path.join(directory, 'runs/.gitignore'), 'utf8')).toBe('*\n');
  });
});
