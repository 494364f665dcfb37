-- Tables derived from the TPC-H specification. A :scale of 200 has the size of its scale factor 1.
-- Every value is computed from the row's key, so all systems get the same rows.
\set suppliers (50 * :scale)
\set parts (1000 * :scale)
\set customers (750 * :scale)
\set orders (7500 * :scale)

-- A number from 0 to size - 1 that looks random. Each column has a salt of its own.
CREATE FUNCTION draw(n bigint, salt bigint, size int) RETURNS int LANGUAGE sql IMMUTABLE AS $$
    SELECT (((n + 7919 * salt) * (1234567 + 98764 * salt) % 2147483647)
          * ((n + 104729) * 48271 % 2147483647) % 2147483647 % size)::int $$;

CREATE TABLE region (r_regionkey int PRIMARY KEY, r_name char(25) NOT NULL);
CREATE TABLE nation (n_nationkey int PRIMARY KEY, n_name char(25) NOT NULL, n_regionkey int NOT NULL);
CREATE TABLE supplier (s_suppkey int PRIMARY KEY, s_name char(25), s_address varchar(40),
    s_nationkey int NOT NULL, s_phone char(15), s_acctbal numeric(15, 2), s_comment varchar(101));
CREATE TABLE customer (c_custkey int PRIMARY KEY, c_name varchar(25), c_address varchar(40),
    c_nationkey int NOT NULL, c_phone char(15), c_acctbal numeric(15, 2), c_mktsegment char(10),
    c_comment varchar(117));
CREATE TABLE part (p_partkey int PRIMARY KEY, p_name varchar(55), p_mfgr char(25), p_brand char(10),
    p_type varchar(25), p_size int, p_container char(10), p_retailprice numeric(15, 2),
    p_comment varchar(23));
CREATE TABLE partsupp (ps_partkey int, ps_suppkey int, ps_availqty int, ps_supplycost numeric(15, 2),
    ps_comment varchar(199), PRIMARY KEY (ps_partkey, ps_suppkey));
CREATE TABLE orders (o_orderkey int PRIMARY KEY, o_custkey int NOT NULL, o_orderstatus char(1),
    o_totalprice numeric(15, 2), o_orderdate date, o_orderpriority char(15), o_clerk char(15),
    o_shippriority int, o_comment varchar(79));
CREATE TABLE lineitem (l_orderkey int, l_partkey int NOT NULL, l_suppkey int NOT NULL, l_linenumber int,
    l_quantity numeric(15, 2), l_extendedprice numeric(15, 2), l_discount numeric(15, 2),
    l_tax numeric(15, 2), l_returnflag char(1), l_linestatus char(1), l_shipdate date,
    l_commitdate date, l_receiptdate date, l_shipinstruct char(25), l_shipmode char(10),
    l_comment varchar(44), PRIMARY KEY (l_orderkey, l_linenumber));

BEGIN;
TRUNCATE region, nation, supplier, customer, part, partsupp, orders, lineitem;

INSERT INTO region SELECT n - 1, name
FROM unnest('{AFRICA,AMERICA,ASIA,EUROPE,MIDDLE EAST}'::text[]) WITH ORDINALITY AS r (name, n);

INSERT INTO nation SELECT n - 1, name, (n - 1) / 5
FROM unnest('{ALGERIA,ETHIOPIA,KENYA,MOROCCO,MOZAMBIQUE, ARGENTINA,BRAZIL,CANADA,PERU,UNITED STATES,
    CHINA,INDIA,INDONESIA,JAPAN,VIETNAM, FRANCE,GERMANY,ROMANIA,RUSSIA,UNITED KINGDOM,
    EGYPT,IRAN,IRAQ,JORDAN,SAUDI ARABIA}'::text[]) WITH ORDINALITY AS c (name, n);

INSERT INTO supplier SELECT n, 'Supplier#' || lpad(n::text, 9, '0'), left(md5('s' || n), 25), n % 25,
    10 + n % 25 || '-555-' || 1000000 + n, draw(n, 1, 1100000) * 0.01 - 1000,
    CASE WHEN n % 97 = 0 THEN 'Customer sent Complaints ' ELSE '' END || repeat(md5(n::text), 2)
FROM generate_series(1, :suppliers) n;

INSERT INTO customer SELECT n, 'Customer#' || lpad(n::text, 9, '0'), left(md5('c' || n), 25),
    draw(n, 2, 25), 10 + draw(n, 2, 25) || '-555-' || 1000000 + n, draw(n, 3, 1100000) * 0.01 - 1000,
    ('{AUTOMOBILE,BUILDING,FURNITURE,HOUSEHOLD,MACHINERY}'::text[])[1 + draw(n, 4, 5)],
    repeat(md5(n::text), 2)
FROM generate_series(1, :customers) n;

INSERT INTO part SELECT n,
    CASE draw(n, 5, 90) WHEN 0 THEN 'forest ' ELSE 'plain ' END
        || CASE draw(n, 6, 18) WHEN 0 THEN 'green ' ELSE 'grey ' END || left(md5('p' || n), 20),
    'Manufacturer#' || 1 + draw(n, 7, 5), 'Brand#' || 11 + 10 * draw(n, 7, 5) + draw(n, 8, 5),
    concat_ws(' ', ('{ECONOMY,LARGE,MEDIUM,PROMO,SMALL,STANDARD}'::text[])[1 + draw(n, 9, 6)],
        ('{ANODIZED,BRUSHED,BURNISHED,PLATED,POLISHED}'::text[])[1 + draw(n, 10, 5)],
        ('{BRASS,COPPER,NICKEL,STEEL,TIN}'::text[])[1 + draw(n, 11, 5)]),
    1 + draw(n, 12, 50),
    concat_ws(' ', ('{JUMBO,LG,MED,SM,WRAP}'::text[])[1 + draw(n, 13, 5)],
        ('{BAG,BOX,CAN,CASE,DRUM,JAR,PACK,PKG}'::text[])[1 + draw(n, 14, 8)]),
    900 + n % 1000 * 1.01, left(md5(n::text), 14)
FROM generate_series(1, :parts) n;

-- Each part has four suppliers.
INSERT INTO partsupp SELECT n, 1 + (n + nth * (:suppliers / 4)) % :suppliers,
    1 + draw(4 * n + nth, 15, 9999), 1 + draw(4 * n + nth, 16, 99900) * 0.01, repeat(md5(n::text), 4)
FROM generate_series(1, :parts) n, generate_series(0, 3) nth;

-- A third of the customers have no order.
INSERT INTO orders SELECT n, 3 * draw(n, 17, :customers / 3) + 1 + n % 2,
    CASE WHEN day < '1995-03-01' THEN 'F' WHEN day < '1995-06-17' THEN 'P' ELSE 'O' END,
    1000 + draw(n, 18, 40000000) * 0.01, day,
    ('{1-URGENT,2-HIGH,3-MEDIUM,4-NOT SPECIFIED,5-LOW}'::text[])[1 + draw(n, 19, 5)],
    'Clerk#' || n % 1000, 0,
    CASE WHEN n % 89 = 0 THEN 'special and late requests ' ELSE 'as usual ' END || md5(n::text)
FROM (SELECT n, date '1992-01-01' + draw(n, 20, 2406) AS day FROM generate_series(1, :orders) n) dated;

INSERT INTO lineitem SELECT o_orderkey, part, 1 + (part + draw(n, 21, 4) * (:suppliers / 4)) % :suppliers,
    line, quantity, quantity * (900 + part % 1000 * 1.01), draw(n, 22, 11) * 0.01, draw(n, 23, 9) * 0.01,
    CASE WHEN shipped > '1995-06-02' THEN 'N' WHEN n % 2 = 0 THEN 'R' ELSE 'A' END,
    CASE WHEN shipped > '1995-06-17' THEN 'O' ELSE 'F' END,
    shipped, o_orderdate + 30 + draw(n, 24, 61), shipped + 1 + draw(n, 25, 30),
    ('{COLLECT COD,DELIVER IN PERSON,NONE,TAKE BACK RETURN}'::text[])[1 + draw(n, 26, 4)],
    ('{AIR,FOB,MAIL,RAIL,REG AIR,SHIP,TRUCK}'::text[])[1 + draw(n, 27, 7)], 'a remark on line ' || n
FROM (SELECT *, 1 + draw(n, 28, :parts) AS part, 1 + draw(n, 29, 50) AS quantity,
        o_orderdate + 1 + draw(n, 30, 121) AS shipped
    FROM (SELECT o_orderkey, o_orderdate, line, 7 * o_orderkey + line AS n
        FROM orders, generate_series(1, 1 + draw(o_orderkey, 31, 7)) line) numbered
    OFFSET 0) drawn;
COMMIT;

CREATE INDEX ON orders (o_custkey);
CREATE INDEX ON lineitem (l_partkey, l_suppkey);
VACUUM ANALYZE region, nation, supplier, customer, part, partsupp, orders, lineitem;
