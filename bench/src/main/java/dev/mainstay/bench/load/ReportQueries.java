package dev.mainstay.bench.load;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The queries of `bench/compare sql` that read many rows: reports over the sales of a shop. Every
/// run of a query, on either system, must give the same answer.
final class ReportQueries {

    /// @param name the name of the load, which `--loads` selects by
    record Query(String name, String text) {}

    static final List<Query> ALL =
            List.of(
                    query("count with a filter", "SELECT count(*) FROM sale WHERE amount < 400"),
                    query(
                            "few groups",
                            "SELECT state, count(*), sum(amount), round(avg(amount), 2) FROM sale"
                                    + " GROUP BY state ORDER BY state"),
                    query(
                            "many groups",
                            "SELECT buyer, sum(amount) FROM sale GROUP BY buyer ORDER BY 2 DESC, 1"
                                    + " LIMIT 5"),
                    query(
                            "join",
                            "SELECT region, sum(amount) FROM sale JOIN buyer ON buyer.id ="
                                    + " sale.buyer GROUP BY region ORDER BY region"),
                    query(
                            "by month",
                            "SELECT date_trunc('month', sold AT TIME ZONE 'UTC') AS month, count(*)"
                                    + " FROM sale GROUP BY month ORDER BY month"),
                    query(
                            "jsonb filter",
                            "SELECT count(*) FROM sale WHERE extra ->> 'payment' = 'p2'"),
                    query("largest rows", "SELECT id FROM sale ORDER BY amount DESC, id LIMIT 25"),
                    query(
                            "index range",
                            "SELECT sum(amount) FROM sale WHERE buyer BETWEEN 5000 AND 6999"),
                    query(
                            "window",
                            "SELECT count(*) FROM (SELECT rank() OVER (PARTITION BY buyer ORDER BY"
                                    + " sold) AS nth FROM sale) ranked WHERE nth = 1"),
                    query("LIKE", "SELECT count(*) FROM buyer WHERE email LIKE '%fe0%'"));

    private static final String TABLES =
            """
            CREATE TABLE buyer (id int PRIMARY KEY, email text NOT NULL, region text NOT NULL);
            CREATE TABLE sale (id bigint PRIMARY KEY, buyer int NOT NULL, sold timestamptz NOT NULL,
                amount numeric(10, 2) NOT NULL, state text NOT NULL, extra jsonb NOT NULL);
            INSERT INTO buyer SELECT n, md5(n::text) || '@example.org', 'r' || mod(n, 50)
                FROM generate_series(1, :sales / 10) n;
            INSERT INTO sale SELECT n, 1 + mod(n * 104729, :sales / 10),
                to_timestamp(1700000000 + n * 31), mod(n * 37, 80000) * 0.01,
                ('{open,paid,shipped,returned}'::text[])[1 + mod(n, 4)],
                jsonb_build_object('payment', 'p' || mod(n, 6), 'lines', mod(n, 7))
                FROM generate_series(1::bigint, :sales) n;
            CREATE INDEX ON sale (buyer);
            """;

    private final int sales;
    private final Map<Query, String> answers = new HashMap<>();

    ReportQueries(int sales) {
        this.sales = sales;
    }

    private static Query query(String name, String text) {
        return new Query("query: " + name, text);
    }

    /// Creates the tables on one system, and warms it up with every query.
    void prepare(SqlLoads side) throws IOException {
        var _ = side.psql(TABLES.replace(":sales", "" + sales));
        var _ = side.psql("VACUUM ANALYZE buyer, sale");
        for (var query : ALL) {
            var _ = rate(side, query);
        }
    }

    /// Runs a query once, and returns the rows of `sale` per second.
    double rate(SqlLoads side, Query query) throws IOException {
        long began = System.nanoTime();
        var answer = side.psql(query.text());
        long nanos = System.nanoTime() - began;
        var first = answers.putIfAbsent(query, answer);
        if (first != null && !first.equals(answer)) {
            throw new IOException("%s gave %s, and then %s".formatted(query.name(), first, answer));
        }
        return 1e9 * sales / nanos;
    }
}
