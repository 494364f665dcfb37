-- The shop's tables, on the primary and on the subscriber.
CREATE TABLE migration (name text PRIMARY KEY);
CREATE TABLE tenant (id int PRIMARY KEY, name text NOT NULL, revenue numeric(16,2) NOT NULL DEFAULT 0);
CREATE TABLE account (
  tenant int REFERENCES tenant, id int, balance numeric(14,2) NOT NULL CHECK (balance >= 0),
  PRIMARY KEY (tenant, id)) PARTITION BY HASH (tenant);
CREATE TABLE account_0 PARTITION OF account FOR VALUES WITH (MODULUS 3, REMAINDER 0);
CREATE TABLE account_1 PARTITION OF account FOR VALUES WITH (MODULUS 3, REMAINDER 1);
CREATE TABLE account_2 PARTITION OF account FOR VALUES WITH (MODULUS 3, REMAINDER 2);
-- The token has no unique index, so that an order which is committed twice would stay.
CREATE TABLE orders (
  id bigserial, day int, tenant int NOT NULL, account int NOT NULL, note_0 text, token uuid NOT NULL,
  amount numeric(8,2) NOT NULL, state text NOT NULL DEFAULT 'placed', details jsonb NOT NULL,
  placed timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (id, day), FOREIGN KEY (tenant, account) REFERENCES account) PARTITION BY RANGE (day);
CREATE TABLE orders_0 PARTITION OF orders FOR VALUES FROM (0) TO (1);
CREATE INDEX ON orders (tenant, token);
CREATE INDEX ON orders USING gin (details);
CREATE TABLE shipment (
  order_id bigint PRIMARY KEY, day int NOT NULL, tenant int NOT NULL, value numeric(8,2),
  FOREIGN KEY (order_id, day) REFERENCES orders);
CREATE TABLE visit (tenant int, account int, day int, pages int NOT NULL, PRIMARY KEY (tenant, account, day))
  PARTITION BY RANGE (day);
CREATE TABLE visit_0 PARTITION OF visit FOR VALUES FROM (0) TO (1);
CREATE TABLE job (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, tenant int NOT NULL, order_id bigint NOT NULL, day int NOT NULL);
CREATE TABLE outbox (id bigserial PRIMARY KEY, event text NOT NULL);
CREATE TABLE edition (id int PRIMARY KEY, products int NOT NULL);
CREATE TABLE product (edition int, id int, name text NOT NULL, price numeric(8,2) NOT NULL, PRIMARY KEY (edition, id));
CREATE INDEX ON product (lower(name));
