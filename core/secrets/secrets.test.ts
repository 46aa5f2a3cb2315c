import { describe, expect, it } from 'vitest';
import { Secrets } from './index.ts';

function knowing(variables: Record<string, string>, publicNames: readonly string[] = []): Secrets {
  const secrets = new Secrets(publicNames);
  secrets.learn(variables);
  return secrets;
}

it("masks the path of a secret variable's URL", () => {
  const secrets = knowing({ HOOK_SECRET: 'https://hooks.example/services/T0/B0/XyZ123abc' });
  expect(secrets.shown('POST /services/T0/B0/XyZ123abc')).toBe('POST /***HOOK_SECRET***');
});

describe('by name', () => {
  it.each([
    '/charges?amount=5&api_key=#&idempotency_key=k',
    'client_secret=#&author=me',
    'user%5Bpassword%5D=#&user%5Bname%5D=me',
    '{"login":{"password": "#"},"accessToken":"#","amount":"5"}',
    String.raw`{"body":"{\"password\":\"#\",\"a\":1}"}`,
    '{"token":"#',
    "{ password: '#', user: 'me' }",
    '<login><s:Password>#</s:Password></login>',
    'Content-Disposition: form-data; name="token"\r\n\r\n#\r\n--',
    'orders api_token=# email=a@b.example password_hash=# is there twice',
    "select * from users where `api_token` = '#' and name = 'me'",
    "INSERT INTO users (name, api_token, note) VALUES (lower('a,b'), '#', 'c'), ('d', '#', 'e')",
    'cannot reach postgres://shop:#@db/shop, nor redis://:#@cache',
    'cloning https://#@git.example/a and https://#:@git.example/b',
    'dial shop:#@tcp(db:3306)/shop, or dsn=shop:#@unix(/run/db.sock)/shop',
    'Endpoint=sb://bus.example/;SharedAccessKeyName=root;SharedAccessKey=#;EntityPath=orders',
    'Server=db; Password = #; Database=shop',
    'redis-server --requirepass # --port 1',
    "curl -u me:# -H 'Authorization: Bearer #' -H 'X-Api-Key: #' --password=# a.example",
    'DB_PASSWORD=# ./order.sh',
    '--target-option auth=basic,password=#',
  ])('masks %j, and only once', (template) => {
    const [clear, masked] = [template.replaceAll('#', 'live'), template.replaceAll('#', '***')];
    expect(new Secrets().shown([clear, masked])).toEqual([masked, masked]);
  });

  it.each([
    'locks token=17 fencing_token=a1 idempotency_key=k key=r-1 token_type=bearer author=me authorized_amount=5',
    'wallets changed token_balance=-1.5 failed_password_attempts=+1 signatures=+2',
    'harness test --target-option auth=basic,tokens=fencing,signature=v2',
    'users password=* api_token=$order auth=off',
    'reset-password: lost-response api>auth POST /token #2',
    'authorization: lost-request api>cache SET token:*',
    'UPDATE users SET password = $1 WHERE token = ?',
    '{"key":"0b9f2a52-3c1d-4e7a-9b1e-5f6a7c8d9e0f","token":17}',
    'harness test --ssh-key ~/.ssh/id --nemesis lost-response:key=stock http://api:8080/a@b',
    'postgres://order_service@db/shop ssh://git@git.example/a mailto:me@a.example shop@tcp(db:3306)/shop',
    'passes key_prefix=orders boarding_pass_seat=12A auth_provider=github',
  ])('leaves %j alone', (text) => {
    expect(new Secrets().shown(text)).toBe(text);
  });

  it('masks what looks generated under any name with a secret word in it', () => {
    const texts = (value: string) => [
      `/route?api_key_maps=${value}`,
      `AccountName=a;AccountKey=${value};Suffix=b.example`,
    ];
    expect(new Secrets().shown(texts('MadeUpMadeUpMadeUp1234=='))).toEqual(texts('***'));
  });

  it('masks properties, and the word after a flag', () => {
    const given = {
      rows: [{ password: 'a', key: 'r-1' }],
      argv: ['--token', 'b', '-u', 'me:c', '--auth', '--time', '5'],
    };
    expect(new Secrets().shown(given)).toEqual({
      rows: [{ password: '***', key: 'r-1' }],
      argv: ['--token', '***', '-u', 'me:***', '--auth', '--time', '5'],
    });
  });

  it('takes every key and token of a call to an outside service for a credential, except idempotency keys', () => {
    const call = (secret: string) => ({
      path: `/maps?key=${secret}&token=${secret}`,
      headers: { cookie: secret, 'x-shop-key': secret, 'idempotency-key': 'k' },
      body: `<transactionKey>${secret}</transactionKey>`,
    });
    expect(new Secrets().shown(call('17'), 'strict')).toEqual(call('***'));
  });

  it('ends on a megabyte that nearly matches everywhere', () => {
    for (const piece of ['token', 'key=', 'a://b:', '--pass ', '(key', "key:'\\", ';key ', 'http://a', ' a:@tcp'])
      expect(new Secrets().shown(piece.repeat(200_000))).toBeTypeOf('string');
  });
});

describe('by value', () => {
  const key = 'sk_51 "Hx"/9&<live>+abcdefghijklmnopqrstuvwxyz';
  const secrets = knowing({ STRIPE_KEY: key });

  it.each([
    key,
    JSON.stringify(key).slice(1, -1),
    encodeURIComponent(key),
    new URLSearchParams({ a: key }).toString().slice(2),
    'sk_51 &quot;Hx&quot;/9&amp;&lt;live&gt;+abcdefghijklmnopqrstuvwxyz',
  ])('masks %j with the name of its variable', (form) => {
    expect(secrets.shown(`(${form})`)).toBe('(***STRIPE_KEY***)');
  });

  it.each(['', 'a:', 'ab:', 'abc:'])('masks it in Base64 behind %j', (user) => {
    expect(secrets.shown(btoa(`${user}${key}:`))).toMatch(/^.{0,6}\*\*\*STRIPE_KEY\*\*\*.{0,5}$/);
  });

  it('masks its beginning where a text was cut, but not another value that begins alike', () => {
    const cut = key.slice(0, 20);
    expect(secrets.shown([`a ${cut}`, `${cut}… b`, `${cut}other`])).toEqual([
      'a ***STRIPE_KEY***',
      '***STRIPE_KEY***… b',
      `${cut}other`,
    ]);
  });

  it('learns the passwords in URLs and command lines', () => {
    const known = knowing({
      DATABASE_URL: 'mysql://root:p%40ss-1234@db/shop',
      cache: 'redis --requirepass Hunter2000',
    });
    expect(known.shown('p@ss-1234 Hunter2000 db/shop')).toBe('***DATABASE_URL-2*** ***cache*** db/shop');
  });

  it.each([
    ['API_KEY_MAPS', '#', 'made-up-maps-key'],
    ['STRIPE_KEY_TEST', '#', 'sk_test_made_up_key'],
    ['DB_PASS_REPORTS', '#', 'Made#Up!'],
    ['KEY_OF_MAPS', '#', 'madeup1234'],
    ['ROUTING_SECRET', '#', 'made-up-routing-secret'],
    ['SLACK_WEBHOOK_URL', 'https://hooks.example/services/T0/B0/#', 'MadeUp1234'],
    ['ZAP_WEBHOOK_URL', 'https://hooks.example/#', 'hooks/catch/1234567/0made0u'],
    ['PAGER_ROUTING_KEY', '#', 'madeup00madeup00madeup00madeup00'],
    ['ALERTS', 'https://hooks.example/services/#/send', 'MadeUpHookZxQwErTyUi'],
    ['PING_URL', 'https://ping.example/#', '0000aaaa-1111-4222-8333-4444bbbb5555'],
    ['FUNCTION_URL', 'https://run.example/api/send?format=json&code=#', 'MadeUp1234MadeUp1234'],
    ['api', 'node main.js --notify https://hooks.example/# --port 80', 'MadeUp1234MadeUp1234'],
    ['REPOSITORY', 'https://#@git.example/a', 'MadeUp1234'],
    ['REPOSITORY', 'https://#:x-oauth-basic@git.example/a', 'MadeUp1234MadeUp1234'],
    ['DSN', 'shop:#@tcp(db:3306)/shop', 'Made@Up/1234'],
    ['DSN', 'shop:#@/shop', 'MadeUp1234'],
    ['DSN', 'shop:#@db:5432/shop', 'MadeUp1234'],
    ['DSN', 'jdbc:oracle:thin:shop/#@db:1521/shop', 'MadeUp1234'],
    ['DSN', 'Server=db;Password=#;Database=shop', 'MadeUp1234'],
    ['DSN', 'Driver={SQL Server};Pwd={#};Database=shop', 'Made;Up 1234'],
    ['STORAGE', 'AccountName=shop;AccountKey=#;EndpointSuffix=blob.example', 'MadeUp+1234=='],
  ])('learns the secret of %s=%s, and masks it where it stands alone', (name, template, secret) => {
    const known = knowing({ [name]: template.replace('#', secret) });
    expect(known.shown(`POST /a/${secret}/b`)).toMatch(new RegExp(`^POST /a/\\*{3}${name}(-2)?\\*{3}/b$`));
  });

  it.each([
    ['CACHE_KEY_PREFIX', 'orders'],
    ['KEY_PREFIX', 'shop:orders:v2:'],
    ['API_KEY_PREFIX', 'shop_live_'],
    ['KAFKA_KEY_SERIALIZER', 'org.apache.kafka.common.serialization.StringSerializer'],
    ['AUTH_SERVICE', 'auth-service-1.internal'],
    ['AUTH0_DOMAIN', 'dev-ab12cd34.login.example'],
    ['SSH_AUTH_SOCK', '/tmp/ssh-Ab12Cd34Ef56/agent.17'],
    ['WEBHOOK_URL', 'http://api/hooks/paid'],
    ['WEBHOOK_URL', 'https://shop.example/v1beta1/oauth2/paymentIntentSucceeded?source=payment-provider'],
    ['QUEUE_URL', 'https://queue.example/2012-11-05/000000000000/order-confirmations-v2'],
    ['DATABASE_URL', 'postgres://order_service_2@db/orders2024'],
    ['IMAGE', 'shop/order-service2@sha256:0123456789abcdef'],
    ['CONTACT', 'mailto:support-2@shop.example'],
  ])('finds no secret in %s=%s', (name, value) => {
    expect(knowing({ [name]: value }).shown(value)).toBe(value);
  });

  it('names a mask after the variable that is plainly a secret, as accept files have it', () => {
    const known = knowing({ API_KEY_MAPS: 'MadeUp1234', HOOK_URL: 'https://hooks.example/MadeUp5678' });
    known.learn({ MAPS_API_KEY: 'MadeUp1234', HOOK_TOKEN: 'MadeUp5678' });
    expect(known.shown('MadeUp1234 MadeUp5678')).toBe('***MAPS_API_KEY*** ***HOOK_TOKEN***');
  });

  it('leaves ordinary words, numbers, paths and the names of nodes alone', () => {
    const values = ['postgres', 'test', '1', '12345678', 'order-service', '/run/secrets/db-1', 'shop-db-1'];
    const known = knowing(Object.fromEntries(values.map((value, at) => [`SECRET_${at}`, value])), ['shop-db-1']);
    known.learn({ DB_PASSWORD: 'postgres_pw_2024', AUTH_HOST: 'auth-1.internal', PWD: '/Shop2024' });
    const texts = [...values, 'auth-1.internal', '/Shop2024'];
    expect(known.shown(texts)).toEqual(texts);
  });
});

describe('in evidence', () => {
  const records = ['/a?token=one', '/a?token=two', '/b?token=one', '/Sk_live_1234', '/Sk_live_123'].map((path) => ({
    path,
    fencingToken: 7,
    idempotencyKey: 'k',
  }));

  it('keeps different secrets apart, and equal ones equal', () => {
    expect(
      knowing({ KEY: 'Sk_live_1234' })
        .stored(records)
        .map(({ path }) => path),
    ).toEqual(['/a?token=***1***', '/a?token=***2***', '/b?token=***1***', '/***KEY***', '/***4***']);
  });

  it('gives the real values back, also to another process that has the originals', () => {
    const secrets = knowing({ KEY: 'Sk_live_1234' });
    const given = { records, Sk_live_1234: 'cookie: a=1; token=b' };
    const stored = secrets.stored(given);
    expect(JSON.stringify(stored)).not.toMatch(/Sk_live|=one|=b/);
    expect(new Secrets([], secrets.originals).revealed(stored)).toEqual(given);
  });

  it("masks no lock's token in a history by its name", () => {
    const value = [{ token: 'abc' }, 'abc', 'Sk_live_1234'];
    expect(knowing({ KEY: 'Sk_live_1234' }).storedValues(value)).toEqual([{ token: 'abc' }, 'abc', '***KEY***']);
  });
});
