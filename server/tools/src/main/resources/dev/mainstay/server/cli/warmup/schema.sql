-- The schema of the training run's application, and a few migrations. A blank line ends a statement.
CREATE ROLE clerk LOGIN PASSWORD 'clerk'

CREATE TABLE customer (
  id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, name varchar(80) NOT NULL,
  spent numeric(12,2) NOT NULL DEFAULT 0 CHECK (spent >= 0));
CREATE UNIQUE INDEX ON customer (lower(name));
CREATE TABLE invoice (
  id bigserial, year int, customer int NOT NULL REFERENCES customer, token uuid NOT NULL,
  total numeric(8,2) NOT NULL, state text NOT NULL DEFAULT 'open', lines jsonb NOT NULL,
  made timestamptz NOT NULL DEFAULT now(), PRIMARY KEY (id, year)) PARTITION BY RANGE (year);
CREATE TABLE invoice_1 PARTITION OF invoice FOR VALUES FROM (1) TO (2);
CREATE INDEX ON invoice (customer, token);
CREATE INDEX ON invoice USING gin (lines);
CREATE TABLE payment (
  invoice bigint PRIMARY KEY, year int NOT NULL, amount numeric(8,2),
  FOREIGN KEY (invoice, year) REFERENCES invoice ON DELETE CASCADE);
CREATE TABLE counter (customer int, name text, n int NOT NULL, PRIMARY KEY (customer, name))
  PARTITION BY HASH (customer);
CREATE TABLE counter_0 PARTITION OF counter FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE counter_1 PARTITION OF counter FOR VALUES WITH (MODULUS 2, REMAINDER 1);
CREATE TABLE task (id bigserial PRIMARY KEY, what text NOT NULL);
CREATE VIEW open_invoice AS SELECT * FROM invoice WHERE state = 'open'

CREATE FUNCTION note_invoice() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$
BEGIN
  IF TG_OP = 'INSERT' THEN
    UPDATE customer SET spent = spent + NEW.total WHERE id = NEW.customer;
  END IF;
  INSERT INTO task (what) VALUES (NEW.token || ' ' || NEW.state);
  RETURN NULL;
END $$;
CREATE TRIGGER note_invoice AFTER INSERT OR UPDATE OF state ON invoice
  FOR EACH ROW EXECUTE FUNCTION note_invoice();
ALTER TABLE invoice ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON invoice USING (customer = current_setting('app.customer')::int);
GRANT ALL ON ALL TABLES IN SCHEMA public TO clerk;
GRANT USAGE ON ALL SEQUENCES IN SCHEMA public TO clerk;
CREATE PUBLICATION changes FOR TABLE customer, invoice WITH (publish_via_partition_root);
INSERT INTO customer (name) SELECT 'Customer ' || n FROM generate_series(1, 50) n

SELECT pg_create_logical_replication_slot('changes', 'pgoutput')

SET LOCAL lock_timeout = '10s';
ALTER TABLE customer ADD COLUMN note text, ADD COLUMN rank int DEFAULT 0;
ALTER TABLE customer ALTER COLUMN rank TYPE bigint;
ALTER TABLE customer DROP COLUMN note;
CREATE TABLE invoice_2 (LIKE invoice INCLUDING DEFAULTS INCLUDING CONSTRAINTS);
ALTER TABLE invoice ATTACH PARTITION invoice_2 FOR VALUES FROM (2) TO (3)

CREATE INDEX CONCURRENTLY ON customer (rank)
