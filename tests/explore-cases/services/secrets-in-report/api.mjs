// Blind retries double an order and a charge, so the reports show both. All secrets are made up.
import Redis from 'ioredis';
import mysql from 'mysql2/promise';
import { post } from '../lib/post.mjs';
import { serve } from '../lib/serve.mjs';

const { DATABASE_URL, STRIPE_KEY } = process.env;
const pool = mysql.createPool(DATABASE_URL);
const redis = new Redis('redis://:CANARYredispw@cache').on('error', () => {});

serve({
  'POST /login': async () => {
    await redis.set('session:CANARYsession1', 'CANARYsessionvalue', 'EX', 100);
    return [200, { token: 'CANARYresponsetoken' }, { 'set-cookie': 'sid=CANARYcookie; Path=/' }];
  },
  'POST /orders': async ({ id, card }) => {
    const [[user]] = await pool.query('select * from users where api_token = ?', ['CANARYapitoken']);
    const row = [id, user.email, user.iban, card, user.api_token, user.password_hash];
    const insert = () =>
      pool.execute('insert into orders (ref, email, iban, card, api_token, password) values (?,?,?,?,?,?)', row);
    await insert().catch(insert);
    const charge = { order: id, secret: 'CANARYbodysecret', api_key: STRIPE_KEY };
    const pay = () =>
      post('http://pay.example/charges?api_key=CANARYquerykey', charge, { authorization: `Bearer ${STRIPE_KEY}` });
    await pay().catch(pay);
    return [201];
  },
});
