package dev.mainstay.jepsen.rehearsal;

import static dev.mainstay.jepsen.rehearsal.Database.run;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;

/// The application: a shop with many tenants. It makes the requests, and remembers what the
/// database has acknowledged. Thread-safe.
final class Shop {

    static final int TENANTS = 40;
    static final int ACCOUNTS = 100;
    private static final long FIRST_CENTS = 100_000_000;

    interface Transaction {
        /// Throws an [AssertionError] if an answer is wrong.
        void run(Connection connection) throws SQLException;
    }

    /// @param transaction runs without its COMMIT, once for each attempt
    /// @param committed runs once, after the attempt that succeeded
    record Request(
            String name, boolean isSerializable, Transaction transaction, Runnable committed) {

        Request(String name, Transaction transaction) {
            this(name, false, transaction, () -> {});
        }
    }

    record Order(int tenant, UUID token) {}

    private final AtomicLongArray centsMoved = new AtomicLongArray(TENANTS * ACCOUNTS);
    private final Set<String> events = ConcurrentHashMap.newKeySet();
    // Guarded by this.
    private final List<Order> orders = new ArrayList<>();
    private volatile int today;

    /// Returns the next request. Only one thread may use the generator.
    Request next(Random random) {
        // A fifth of the requests are for one large tenant, whose revenue is a hot row.
        var tenant = random.nextInt(5) == 0 ? 0 : random.nextInt(TENANTS);
        var account = random.nextInt(ACCOUNTS - 1);
        var cents = 1 + random.nextInt(5000);
        var key = new UUID(random.nextLong(), random.nextLong());
        var dice = random.nextInt(100);
        if (dice < 25) {
            return place(new Order(tenant, key), account, cents);
        } else if (dice < 35) {
            return transfer(key, tenant, account, cents);
        } else if (dice < 55) {
            return ship();
        } else if (dice < 60) {
            return relay();
        } else if (dice < 80) {
            return browse(tenant, account, key);
        }
        return dice < 98 ? lookUp() : audit(tenant);
    }

    private Request place(Order order, int account, int cents) {
        var amount = BigDecimal.valueOf(cents, 2);
        var details =
                "{\"tags\": [\"t%d\"], \"city\": \"Zürich %d\"}".formatted(cents % 7, account);
        Transaction transaction =
                connection -> {
                    begin(connection, order.tenant(), order.token());
                    change(connection, account, amount.negate());
                    run(
                            connection,
                            "INSERT INTO orders (day, tenant, account, token, amount, details)"
                                    + " VALUES (?, ?, ?, ?, ?, ?::jsonb)",
                            today,
                            order.tenant(),
                            account,
                            order.token(),
                            amount,
                            details);
                };
        return new Request(
                "place an order",
                false,
                transaction,
                () -> {
                    centsMoved.addAndGet(order.tenant() * ACCOUNTS + account, -cents);
                    synchronized (this) {
                        orders.add(order);
                    }
                });
    }

    /// Writes balances that the client has computed, so that a lost update would show.
    private Request transfer(UUID key, int tenant, int from, int cents) {
        Transaction transaction =
                connection -> {
                    run(connection, "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE");
                    begin(connection, tenant, key);
                    var read =
                            "SELECT balance FROM account WHERE tenant = ? AND id IN (?, ?) ORDER BY"
                                    + " id";
                    var balances = run(connection, read, tenant, from, from + 1);
                    for (var i = 0; i < 2; i++) {
                        var change = BigDecimal.valueOf(i == 0 ? -cents : cents, 2);
                        var balance = new BigDecimal(balances.get(i)).add(change);
                        run(
                                connection,
                                "UPDATE account SET balance = ? WHERE id = ?",
                                balance,
                                from + i);
                    }
                };
        return new Request(
                "transfer",
                true,
                transaction,
                () -> {
                    centsMoved.addAndGet(tenant * ACCOUNTS + from, -cents);
                    centsMoved.addAndGet(tenant * ACCOUNTS + from + 1, cents);
                });
    }

    /// Takes jobs from the queue. A repetition takes other jobs, so it needs no idempotency key.
    Request ship() {
        return new Request(
                "ship",
                connection -> {
                    var take =
                            """
                            WITH next AS (SELECT id FROM job ORDER BY id LIMIT 3 FOR UPDATE SKIP LOCKED)
                            DELETE FROM job USING next WHERE job.id = next.id RETURNING tenant, order_id, day\
                            """;
                    var ship =
                            """
                            WITH o AS (UPDATE orders SET state = 'shipped'
                              WHERE id = ? AND day = ? AND state = 'placed' RETURNING id, day, tenant, amount)
                            INSERT INTO shipment (order_id, day, tenant, value) SELECT * FROM o RETURNING 1\
                            """;
                    for (var row : run(connection, take)) {
                        var job = row.split("\\|", -1);
                        enter(connection, Integer.parseInt(job[0]));
                        assertThat(
                                        run(
                                                connection,
                                                ship,
                                                Long.valueOf(job[1]),
                                                Integer.valueOf(job[2])))
                                .as("the shipments of job " + row)
                                .hasSize(1);
                    }
                });
    }

    /// Delivers the events of the outbox, each at least once.
    Request relay() {
        var take =
                """
                WITH next AS (SELECT id FROM outbox ORDER BY id LIMIT 50 FOR UPDATE SKIP LOCKED)
                DELETE FROM outbox USING next WHERE outbox.id = next.id RETURNING event\
                """;
        return new Request("relay events", connection -> events.addAll(run(connection, take)));
    }

    private Request browse(int tenant, int account, UUID key) {
        return new Request(
                "browse",
                connection -> {
                    begin(connection, tenant, key);
                    var page =
                            """
                            SELECT p.* FROM (SELECT * FROM edition ORDER BY id DESC LIMIT 1) e,
                              LATERAL (SELECT name, price FROM product
                                WHERE edition = e.id AND id >= (e.products - 20) * ? / 100 ORDER BY id LIMIT 20) p\
                            """;
                    assertThat(run(connection, page, account)).as("a page of products").hasSize(20);
                    run(
                            connection,
                            "INSERT INTO visit VALUES (?, ?, ?, 1) ON CONFLICT (tenant, account,"
                                    + " day) DO UPDATE SET pages = visit.pages + 1",
                            tenant,
                            account,
                            today);
                });
    }

    /// Reads the order that was acknowledged last, usually in another zone.
    private Request lookUp() {
        return new Request(
                "look up an order",
                connection -> {
                    Order order;
                    synchronized (this) {
                        if (orders.isEmpty()) {
                            return;
                        }
                        order = orders.getLast();
                    }
                    enter(connection, order.tenant());
                    assertThat(
                                    run(
                                            connection,
                                            "SELECT state FROM orders WHERE token = ?",
                                            order.token()))
                            .as("the acknowledged " + order)
                            .hasSize(1);
                });
    }

    /// Adds up all that the policies let a tenant see, in three statements of one snapshot.
    private static Request audit(int tenant) {
        return new Request(
                "audit",
                connection -> {
                    run(connection, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY");
                    enter(connection, tenant);
                    var balances = number(connection, "SELECT sum(balance) FROM account");
                    var sold = number(connection, "SELECT coalesce(sum(amount), 0) FROM orders");
                    var revenue =
                            number(connection, "SELECT revenue FROM tenant WHERE id = ?", tenant);
                    assertThat(sold)
                            .as("the orders of tenant " + tenant)
                            .isEqualByComparingTo(revenue);
                    assertThat(balances.add(sold))
                            .as("the money of tenant " + tenant)
                            .isEqualByComparingTo(BigDecimal.valueOf(ACCOUNTS * FIRST_CENTS, 2));
                });
    }

    private static BigDecimal number(Connection connection, String query, Object... parameters)
            throws SQLException {
        return new BigDecimal(run(connection, query, parameters).getFirst());
    }

    private static void change(Connection connection, int account, BigDecimal by)
            throws SQLException {
        var update = "UPDATE account SET balance = balance + ? WHERE id = ? RETURNING tenant";
        assertThat(run(connection, update, by, account)).as("a tenant's account").hasSize(1);
    }

    private static void begin(Connection connection, int tenant, UUID key) throws SQLException {
        run(connection, "SET LOCAL ha.idempotency_key = '" + key + "'");
        enter(connection, tenant);
    }

    private static void enter(Connection connection, int tenant) throws SQLException {
        run(connection, "SELECT set_config('shop.tenant', ?, true)", Integer.toString(tenant));
    }

    int today() {
        return today;
    }

    synchronized void beginNextDay() {
        today = today + 1;
    }

    synchronized List<Order> orders() {
        return List.copyOf(orders);
    }

    Set<String> deliveredEvents() {
        return Set.copyOf(events);
    }

    /// Returns `tenant|account|balance` for each account, by the acknowledged requests.
    List<String> balances() {
        var rows = new ArrayList<String>();
        for (var i = 0; i < TENANTS * ACCOUNTS; i++) {
            var balance = BigDecimal.valueOf(FIRST_CENTS + centsMoved.get(i), 2);
            rows.add(i / ACCOUNTS + "|" + i % ACCOUNTS + "|" + balance);
        }
        return rows;
    }
}
