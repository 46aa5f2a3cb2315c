import { expect, it } from 'vitest';
import { Secrets } from '../../../core/secrets/index.ts';
import { siteOf } from './sites.ts';

async function shown(code: string): Promise<string | undefined> {
  const frame = { file: 'web.js', line: 1, name: '', isLibrary: false, text: async () => code };
  return (await siteOf(frame, (text) => new Secrets().shown(text))).excerpt?.lines.join('\n');
}

it.each([
  ["new Provider('***');", 'sk_test_MadeUpOne4aB3dE5fG7'],
  ["const apiKey = process.env.MAPS_API_KEY ?? '***';", 'MadeUpTwo5aB3dE5fG7hJ9k'],
  ["const password = '***';", 'MadeUpThree6aB3dE5fG7hJ9k'],
  ['Client(`***`)', '12345678-1234-4abc-8def-123456789012'],
  ["login('ann', '***')", 'Tea4!two'],
  ['// was ***', 'f3a9c07be1d2'],
  ['***\n-----END PRIVATE KEY-----`;', 'MadeUp+9w0BAQEFAASC/BKcwggSjAgEAAoIB'],
  ['os.getenv("DB_PASSWORD", "***")', 'swordfish'],
  ["ENV['MAPS_KEY'] || '***'", 'swordfish'],
  ["const secret: string =\n  '***';", 'open sesame'],
  ["const token = given ?? '***';", 'swordfish'],
  [`${' '.repeat(150)}f('***')`, 'MadeUpTwo5aB3dE5fG7hJ9k'],
])('an excerpt shows %j without %s', async (masked, key) =>
  expect(await shown(masked.replace('***', key))).toBe(masked),
);

it.each([
  'await db.query(\'insert into payments (key, "createdAt") values ($1, 900)\', [id]);',
  "fetch('https://api.example/v1/payment_intents', { key: 'order-17' })",
  "const token = uploadToS3WithSha256(process.env['API_TOKEN'], 'base64');",
  "new Provider('***AUTH0CLIENT_KEY***')",
])('an excerpt keeps %s', async (code) => expect(await shown(code)).toBe(code));
