-- What only the primary has: the shop's logic, its policies, its first rows and its publications.
CREATE FUNCTION order_changed() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$
BEGIN
  IF TG_OP = 'INSERT' THEN
    UPDATE tenant SET revenue = revenue + NEW.amount WHERE id = NEW.tenant;
    INSERT INTO job (tenant, order_id, day) VALUES (NEW.tenant, NEW.id, NEW.day);
  END IF;
  INSERT INTO outbox (event) VALUES (NEW.token || ' ' || NEW.state);
  RETURN NULL;
END $$;
CREATE TRIGGER order_changed AFTER INSERT OR UPDATE OF state ON orders FOR EACH ROW EXECUTE FUNCTION order_changed();

ALTER TABLE account ENABLE ROW LEVEL SECURITY;
ALTER TABLE orders ENABLE ROW LEVEL SECURITY;
ALTER TABLE shipment ENABLE ROW LEVEL SECURITY;
ALTER TABLE visit ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON account USING (tenant = current_setting('shop.tenant')::int);
CREATE POLICY own ON orders USING (tenant = current_setting('shop.tenant')::int);
CREATE POLICY own ON shipment USING (tenant = current_setting('shop.tenant')::int);
CREATE POLICY own ON visit USING (tenant = current_setting('shop.tenant')::int);

CREATE ROLE app LOGIN PASSWORD 'secret';
GRANT SELECT, INSERT, UPDATE, DELETE ON account, orders, shipment, visit, job, outbox TO app;
GRANT SELECT ON tenant, edition, product TO app;
GRANT USAGE ON SEQUENCE orders_id_seq TO app;
CREATE ROLE consumer LOGIN REPLICATION BYPASSRLS PASSWORD 'secret';
GRANT SELECT ON ALL TABLES IN SCHEMA public TO consumer;

-- Shop.java has the same three numbers.
INSERT INTO tenant (id, name) SELECT t, 'tenant ' || t FROM generate_series(0, 39) t;
INSERT INTO account SELECT t, a, 1000000 FROM generate_series(0, 39) t, generate_series(0, 99) a;
INSERT INTO edition VALUES (0, 1000);
INSERT INTO product SELECT 0, p, 'Product ' || p, 1 FROM generate_series(0, 999) p;

CREATE PUBLICATION shop FOR TABLE migration, tenant, account, orders, shipment, visit, job, edition, product
  WITH (publish_via_partition_root);
-- The subscriber keeps the events that the primary deletes.
CREATE PUBLICATION events FOR TABLE outbox WITH (publish = 'insert');
