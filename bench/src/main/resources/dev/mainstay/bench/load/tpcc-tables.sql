-- Tables and transactions derived from the TPC-C specification. With a :scale of 100, a warehouse
-- has the specification's number of rows. tpcc-mix.pgbench calls the functions.
\set items (1000 * :scale)
\set customers (30 * :scale)
\set delivered (21 * :scale)

CREATE TABLE warehouse (w_id int PRIMARY KEY, w_name text, w_address text, w_tax numeric(4, 4),
    w_ytd numeric(14, 2));
CREATE TABLE district (d_w_id int, d_id int, d_name text, d_address text, d_tax numeric(4, 4),
    d_ytd numeric(14, 2), d_next_o_id int, PRIMARY KEY (d_w_id, d_id));
CREATE TABLE client (c_w_id int, c_d_id int, c_id int, c_first text, c_last text, c_address text,
    c_credit char(2), c_discount numeric(4, 4), c_balance numeric(14, 2), c_ytd_payment numeric(14, 2),
    c_payment_cnt int, c_delivery_cnt int, c_data varchar(500), PRIMARY KEY (c_w_id, c_d_id, c_id));
CREATE TABLE history (h_c_w_id int, h_c_d_id int, h_c_id int, h_w_id int, h_d_id int,
    h_date timestamp, h_amount numeric(6, 2), h_data text);
CREATE TABLE purchase (o_w_id int, o_d_id int, o_id int, o_c_id int, o_entry_d timestamp,
    o_carrier_id int, o_ol_cnt int, o_all_local boolean, PRIMARY KEY (o_w_id, o_d_id, o_id));
CREATE TABLE new_order (no_w_id int, no_d_id int, no_o_id int, PRIMARY KEY (no_w_id, no_d_id, no_o_id));
CREATE TABLE order_line (ol_w_id int, ol_d_id int, ol_o_id int, ol_number int, ol_i_id int,
    ol_supply_w_id int, ol_delivery_d timestamp, ol_quantity int, ol_amount numeric(6, 2),
    ol_dist_info char(24), PRIMARY KEY (ol_w_id, ol_d_id, ol_o_id, ol_number));
CREATE TABLE item (i_id int PRIMARY KEY, i_name text, i_price numeric(5, 2), i_data text);
CREATE TABLE stock (s_w_id int, s_i_id int, s_quantity int, s_dist text, s_ytd int, s_order_cnt int,
    s_remote_cnt int, s_data text, PRIMARY KEY (s_w_id, s_i_id));

BEGIN;
TRUNCATE warehouse, district, client, history, purchase, new_order, order_line, item, stock;
INSERT INTO warehouse SELECT w, 'w' || w, md5(w::text), w % 20 * 0.01, 100 * :customers
    FROM generate_series(1, :warehouses) w;
INSERT INTO district SELECT w_id, d, 'd' || d, md5(d::text), d * 0.01, 10 * :customers, :customers + 1
    FROM warehouse, generate_series(1, 10) d;
-- Three clients of a district share a last name.
INSERT INTO client SELECT d_w_id, d_id, c, left(md5(c::text), 12), 'name' || c % (:customers / 3),
    repeat(md5(c::text), 2), CASE WHEN c % 10 = 0 THEN 'BC' ELSE 'GC' END, c % 50 * 0.01, -10, 10, 1, 0,
    repeat(md5(c::text), 12)
    FROM district, generate_series(1, :customers) c;
INSERT INTO history SELECT c_w_id, c_d_id, c_id, c_w_id, c_d_id, '2020-01-01', 10, c_first FROM client;
INSERT INTO purchase SELECT d_w_id, d_id, o, 1 + o * 7919 % :customers, '2020-01-01',
    CASE WHEN o <= :delivered THEN 1 + o % 10 END, 5 + (o + d_id) % 11, true
    FROM district, generate_series(1, :customers) o;
INSERT INTO new_order SELECT o_w_id, o_d_id, o_id FROM purchase WHERE o_carrier_id IS NULL;
INSERT INTO order_line SELECT o_w_id, o_d_id, o_id, n, 1 + (o_id * 7919 + n * 104729 + o_d_id) % :items,
    o_w_id, CASE WHEN o_id <= :delivered THEN o_entry_d END, 5,
    CASE WHEN o_id <= :delivered THEN 0 ELSE 1 + o_id * n % 999 END, left(md5(n::text), 24)
    FROM purchase, generate_series(1, o_ol_cnt) n;
INSERT INTO item SELECT i, left(md5(i::text), 20), 1 + i * 37 % 9900 * 0.01, md5(i::text)
    FROM generate_series(1, :items) i;
INSERT INTO stock SELECT w_id, i_id, 10 + i_id * 13 % 91, repeat(left(i_data, 24), 10), 0, 0, 0, i_data
    FROM warehouse, item;
COMMIT;
CREATE INDEX ON client (c_w_id, c_d_id, c_last, c_first);
CREATE INDEX ON purchase (o_w_id, o_d_id, o_c_id, o_id);
VACUUM ANALYZE warehouse, district, client, history, purchase, new_order, order_line, item, stock;

-- Returns the total, or -1 if an item is unknown: the caller must then roll back.
CREATE FUNCTION place_order(w int, d int, c int, lines int, items int, remote int, mistyped int)
RETURNS numeric LANGUAGE plpgsql AS $$
DECLARE
    wanted int[]; o int; w_rate numeric; d_rate numeric; discount numeric; price numeric;
    quantity int; supplier int; info text; total numeric := 0;
BEGIN
    -- Stock is locked in the order of the items, so that no two orders deadlock.
    wanted := ARRAY(SELECT DISTINCT 1 + ((random() * items / 12)::int | (random() * items)::int) % items
        FROM generate_series(1, lines) ORDER BY 1);
    lines := cardinality(wanted);
    IF mistyped = 1 THEN wanted[lines] := items + 1; END IF;
    SELECT w_tax, c_discount INTO STRICT w_rate, discount FROM warehouse, client
        WHERE w_id = w AND c_w_id = w AND c_d_id = d AND c_id = c;
    UPDATE district SET d_next_o_id = d_next_o_id + 1 WHERE d_w_id = w AND d_id = d
        RETURNING d_next_o_id - 1, d_tax INTO STRICT o, d_rate;
    INSERT INTO purchase VALUES (w, d, o, c, now(), NULL, lines, remote = w);
    INSERT INTO new_order VALUES (w, d, o);
    FOR n IN 1..lines LOOP
        SELECT i_price INTO price FROM item WHERE i_id = wanted[n];
        IF NOT FOUND THEN RETURN -1; END IF;
        quantity := 1 + floor(random() * 10);
        supplier := CASE WHEN n = 1 THEN remote ELSE w END;
        UPDATE stock SET s_ytd = s_ytd + quantity, s_order_cnt = s_order_cnt + 1,
            s_quantity = s_quantity - quantity + CASE WHEN s_quantity < quantity + 10 THEN 91 ELSE 0 END,
            s_remote_cnt = s_remote_cnt + (supplier <> w)::int
            WHERE s_w_id = supplier AND s_i_id = wanted[n]
            RETURNING substr(s_dist, 24 * d - 23, 24) INTO STRICT info;
        INSERT INTO order_line
            VALUES (w, d, o, n, wanted[n], supplier, NULL, quantity, quantity * price, info);
        total := total + quantity * price;
    END LOOP;
    RETURN round(total * (1 - discount) * (1 + w_rate + d_rate), 2);
END $$;

-- Returns the middle one of the clients with a last name, or c if the number of the name is negative.
CREATE FUNCTION find_client(w int, d int, c int, surname int) RETURNS int LANGUAGE plpgsql AS $$
DECLARE namesakes int[];
BEGIN
    IF surname < 0 THEN RETURN c; END IF;
    namesakes := ARRAY(SELECT c_id FROM client
        WHERE c_w_id = w AND c_d_id = d AND c_last = 'name' || surname ORDER BY c_first);
    RETURN namesakes[(cardinality(namesakes) + 1) / 2];
END $$;

CREATE FUNCTION pay(w int, d int, home int, c int, surname int, cents int)
RETURNS numeric LANGUAGE plpgsql AS $$
DECLARE amount numeric := cents * 0.01; w_label text; d_label text; balance numeric;
BEGIN
    c := find_client(home, d, c, surname);
    UPDATE warehouse SET w_ytd = w_ytd + amount WHERE w_id = w RETURNING w_name INTO STRICT w_label;
    UPDATE district SET d_ytd = d_ytd + amount WHERE d_w_id = w AND d_id = d
        RETURNING d_name INTO STRICT d_label;
    UPDATE client SET c_balance = c_balance - amount, c_ytd_payment = c_ytd_payment + amount,
        c_payment_cnt = c_payment_cnt + 1,
        c_data = CASE c_credit WHEN 'BC' THEN left(concat_ws(' ', c, d, w, amount, c_data), 500)
            ELSE c_data END
        WHERE c_w_id = home AND c_d_id = d AND c_id = c RETURNING c_balance INTO STRICT balance;
    INSERT INTO history VALUES (home, d, c, w, d, now(), amount, w_label || ' ' || d_label);
    RETURN balance;
END $$;

CREATE FUNCTION order_status(w int, d int, c int, surname int)
RETURNS TABLE (balance numeric, carrier int, article int, amount numeric, delivered timestamp)
LANGUAGE plpgsql AS $$
DECLARE o int;
BEGIN
    c := find_client(w, d, c, surname);
    SELECT c_balance INTO STRICT balance FROM client WHERE c_w_id = w AND c_d_id = d AND c_id = c;
    SELECT o_id, o_carrier_id INTO STRICT o, carrier FROM purchase
        WHERE o_w_id = w AND o_d_id = d AND o_c_id = c ORDER BY o_id DESC LIMIT 1;
    RETURN QUERY SELECT balance, carrier, ol_i_id, ol_amount, ol_delivery_d FROM order_line
        WHERE ol_w_id = w AND ol_d_id = d AND ol_o_id = o;
END $$;

CREATE FUNCTION deliver(w int, carrier int) RETURNS void LANGUAGE plpgsql AS $$
DECLARE o int; c int; total numeric;
BEGIN
    FOR d IN 1..10 LOOP
        SELECT no_o_id INTO o FROM new_order WHERE no_w_id = w AND no_d_id = d
            ORDER BY no_o_id LIMIT 1 FOR UPDATE;
        CONTINUE WHEN NOT FOUND;
        DELETE FROM new_order WHERE no_w_id = w AND no_d_id = d AND no_o_id = o;
        UPDATE purchase SET o_carrier_id = carrier WHERE o_w_id = w AND o_d_id = d AND o_id = o
            RETURNING o_c_id INTO STRICT c;
        UPDATE order_line SET ol_delivery_d = now() WHERE ol_w_id = w AND ol_d_id = d AND ol_o_id = o;
        SELECT sum(ol_amount) INTO total FROM order_line
            WHERE ol_w_id = w AND ol_d_id = d AND ol_o_id = o;
        UPDATE client SET c_balance = c_balance + total, c_delivery_cnt = c_delivery_cnt + 1
            WHERE c_w_id = w AND c_d_id = d AND c_id = c;
    END LOOP;
END $$;

CREATE FUNCTION stock_level(w int, d int, threshold int) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE o int;
BEGIN
    SELECT d_next_o_id INTO STRICT o FROM district WHERE d_w_id = w AND d_id = d;
    RETURN (SELECT count(DISTINCT s_i_id) FROM order_line, stock
        WHERE ol_w_id = w AND ol_d_id = d AND ol_o_id >= o - 20 AND ol_o_id < o
            AND s_w_id = w AND s_i_id = ol_i_id AND s_quantity < threshold);
END $$;
