package dev.mainstay.jepsen.migration;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// One session of a rental shop at READ COMMITTED, which never retries. It runs on a thread of its
/// own until that thread is interrupted.
///
/// Its transaction blocks write `payment`, `customer` and `rental` in that order, which is the
/// order in which PostgreSQL's DDL locks the two sides of their foreign keys.
final class PagilaClient implements Runnable {
    /// The amount of every payment that a client makes. Pagila has no such payment.
    static final String AMOUNT = "77.77";

    private static final int FIRST_PAYMENT = 32_099;

    /// Clients pay on the 15th. This condition reads every partition, by its primary key.
    private static final String IS_OURS =
            IntStream.rangeClosed(1, 12)
                    .mapToObj("'2022-%02d-15 00:00+00'"::formatted)
                    .collect(Collectors.joining(", ", "payment_date in (", ")"));

    private static final int KINDS_OF_WORK = 8;

    /// The transactions that have ended, and the payments and visits that were acknowledged.
    final AtomicInteger transactions = new AtomicInteger();

    final AtomicInteger payments = new AtomicInteger();
    final AtomicInteger visits = new AtomicInteger();

    private final int number;
    private final String url;
    private final IntSupplier month;
    private final Consumer<String> errors;
    private final Random random;

    /// @param month returns the month to pay in, counted from January 2022 as 1
    PagilaClient(int number, String url, IntSupplier month, Consumer<String> errors) {
        this.number = number;
        this.url = url;
        this.month = month;
        this.errors = errors;
        random = new Random(number);
    }

    @Override
    public void run() {
        try (var session = DriverManager.getConnection(url)) {
            while (!Thread.currentThread().isInterrupted()) {
                transact(session, random.nextInt(KINDS_OF_WORK), random.nextBoolean());
                transactions.incrementAndGet();
            }
        } catch (SQLException e) {
            errors.accept("client %d has ended: %s".formatted(number, e));
        }
    }

    private void transact(Connection session, int kind, boolean isBlock) throws SQLException {
        session.setAutoCommit(!isBlock);
        try {
            work(session, kind);
            if (isBlock) {
                session.commit();
            }
            payments.addAndGet(kind <= 1 ? 1 : 0);
            visits.addAndGet(kind == 1 ? 1 : 0);
        } catch (SQLException e) {
            errors.accept("client %d, work %d: %s %s".formatted(number, kind, e.getSQLState(), e));
            if (isBlock) {
                session.rollback();
            }
        }
    }

    private void work(Connection session, int kind) throws SQLException {
        // Few rows, so that the clients also wait for each other.
        int customer = 1 + random.nextInt(20);
        int rental = 1 + random.nextInt(100);
        int film = 1 + random.nextInt(20);
        switch (kind) {
            case 0 -> pay(session, customer, rental);
            case 1 -> {
                pay(session, customer, rental);
                run(
                        session,
                        "update customer set active = active + 1 where customer_id = ?",
                        customer);
                run(session, "update rental set return_date = now() where rental_id = ?", rental);
            }
            case 2 ->
                    run(
                            session,
                            "insert into rental (rental_date, inventory_id, customer_id, staff_id)"
                                    + " values (clock_timestamp(), ?, ?, 1)",
                            1 + number,
                            customer);
            case 3 ->
                    run(
                            session,
                            "update rental set staff_id = 3 - least(staff_id, 2) where rental_id ="
                                    + " ?",
                            rental);
            case 4 -> addAndRemoveStock(session, film);
            case 5 -> editFilm(session, film, 1 + random.nextInt(20));
            case 6 ->
                    run(
                            session,
                            "update payment set staff_id = 3 - least(staff_id, 2) where payment_id"
                                    + " = ? and "
                                    + IS_OURS,
                            FIRST_PAYMENT + random.nextInt(50));
            default ->
                    run(
                            session,
                            "select sum(amount) from payment join rental using (rental_id) where"
                                    + " payment.customer_id = ? and "
                                    + IS_OURS,
                            customer);
        }
    }

    private void addAndRemoveStock(Connection session, int film) throws SQLException {
        int item = 100_000 + number;
        run(
                session,
                "insert into inventory (inventory_id, film_id, store_id) values (?, ?, 1)",
                item,
                film);
        run(session, "delete from inventory where inventory_id = ?", item);
    }

    private static void editFilm(Connection session, int film, int actor) throws SQLException {
        run(
                session,
                "update film set rating = 'R', release_year = 2000 + ? where film_id = ?",
                actor,
                film);
        run(
                session,
                "insert into film_actor (actor_id, film_id) values (?, ?) on conflict"
                        + " (actor_id, film_id) do update set last_update = now()",
                actor,
                film);
    }

    private void pay(Connection session, int customer, int rental) throws SQLException {
        run(
                session,
                "insert into payment (customer_id, staff_id, rental_id, amount, payment_date)"
                        + " values (?, 1, ?, "
                        + AMOUNT
                        + ", make_timestamptz(2022, ?, 15, 0, 0, 0, 'UTC'))",
                customer,
                rental,
                month.getAsInt());
    }

    private static void run(Connection session, String text, int... arguments) throws SQLException {
        try (var statement = session.prepareStatement(text)) {
            for (int i = 0; i < arguments.length; i++) {
                statement.setInt(i + 1, arguments[i]);
            }
            statement.execute();
        }
    }
}
