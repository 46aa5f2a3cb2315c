// After sequelize/sequelize#8978. A transaction writes an order's lines while it asks for stock. If that call fails,
// the transaction is rolled back, and the remaining statements run outside it.
import cls from 'cls-hooked';
import Sequelize from 'sequelize';
import { serveOrders } from '../lib/serve.mjs';

Sequelize.useCLS(cls.createNamespace('shop'));
const db = new Sequelize('postgres://app:secret@db/app', {
  logging: false,
  operatorsAliases: false,
  define: { timestamps: false },
});
const key = () => ({ type: Sequelize.TEXT, primaryKey: true });
const Price = db.define('price', { sku: key(), cents: Sequelize.INTEGER });
const Order = db.define('order', { id: key() });
const Line = db.define('line', { order_id: Sequelize.TEXT, sku: Sequelize.TEXT, cents: Sequelize.INTEGER });

async function addLines(id) {
  for (const sku of ['s1', 's2', 's3', 's4'])
    await Line.create({ order_id: id, sku, cents: (await Price.findById(sku)).cents });
}

async function checkStock() {
  const response = await fetch('http://stock.example/available', { signal: AbortSignal.timeout(2000) });
  if (!response.ok) throw new Error('no stock');
}

serveOrders((id) =>
  db.transaction(async () => {
    await Order.create({ id });
    await Promise.all([checkStock(), addLines(id)]);
  }),
);
