CREATE TABLE IF NOT EXISTS sessions (token CHAR(32) PRIMARY KEY, customer VARCHAR(64) NOT NULL);

CREATE TABLE IF NOT EXISTS carts (
  customer VARCHAR(64),
  sku VARCHAR(64),
  quantity INT NOT NULL,
  PRIMARY KEY (customer, sku)
);

CREATE TABLE IF NOT EXISTS orders (
  id CHAR(32) PRIMARY KEY,
  customer VARCHAR(64) NOT NULL,
  request_key VARCHAR(64) NOT NULL,
  cents INT NOT NULL,
  state ENUM('new', 'paying', 'paid', 'cancelled') NOT NULL DEFAULT 'new',
  updated_at TIMESTAMP(3) NOT NULL DEFAULT NOW(3) ON UPDATE NOW(3),
  UNIQUE (customer, request_key),
  INDEX (state)
);

CREATE TABLE IF NOT EXISTS outbox (order_id CHAR(32) PRIMARY KEY);

CREATE TABLE IF NOT EXISTS shipments (
  id CHAR(32) PRIMARY KEY,
  order_id CHAR(32) NOT NULL,
  customer VARCHAR(64) NOT NULL,
  INDEX (customer)
)
