package dev.mainstay.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.script.Server;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// No committed child of a foreign key with PERIOD ever has a point without exactly one parent,
/// whatever sessions of two nodes do and whenever the leader changes.
class TemporalKeysUnderFaultsTest {

    private static final String SETUP =
            """
            create extension btree_gist;
            create table rate (n int primary key, id int, during int4range,
                unique (id, during without overlaps));
            create table fee (id int, during int4range,
                foreign key (id, period during) references rate (id, period during) deferrable);
            create index on fee (id)
            """;

    /// Each `?` is a small number, and each `R` a short range.
    private static final List<String> CHANGES =
            List.of(
                    "insert into rate values (?, ? % 2, R), (?, ? % 2, R) on conflict do nothing",
                    "update rate set during = R where n = ?",
                    "update rate set id = 1 - id where n = ?",
                    "update rate set n = ? where n = ?",
                    "delete from rate where during && R",
                    "insert into fee select id, during * R from rate where n = ?",
                    "insert into fee values (? % 2, R)",
                    "update fee set during = R where during && R",
                    "delete from fee where id = ? % 2",
                    "savepoint s; delete from fee; delete from rate where n = ?; rollback to s");

    private static final String VIOLATIONS =
            """
            select * from fee f, generate_series(lower(f.during), upper(f.during) - 1) point
            where (select count(*) from rate r where r.id + 0 = f.id
                and point between lower(r.during) and upper(r.during) - 1) <> 1
            """;

    private static final List<String> LEVELS =
            List.of("read committed", "repeatable read", "serializable");
    private static final Pattern BLANK = Pattern.compile("[?R]");
    private static final int WORKERS = 4;

    private final MemoryReplica first = new MemoryReplica();
    private final MemoryReplica second = new MemoryReplica(first).standby();
    private final List<MemoryServer> nodes = List.of(node(first), node(second));

    private static MemoryServer node(MemoryReplica replica) {
        // As after a failure, a new leader does not wait for the locks of the other node.
        replica.setSilent();
        return new MemoryServer(replica.newTransactionManager());
    }

    @AfterEach
    void close() {
        nodes.forEach(MemoryServer::close);
    }

    private synchronized void changeLeader() {
        var old = first.isStandby() ? second : first;
        (first.isStandby() ? first : second).setStandby(false);
        old.setStandby(true);
    }

    @Test
    void noOrphanIsEverCommitted() throws Exception {
        run(100);
    }

    @Tag("long")
    @Test
    void noOrphanIsEverCommitted_inALongRun() throws Exception {
        run(Integer.getInteger("transactions", 5_000));
    }

    private void run(int transactions) throws Exception {
        try (var session = nodes.getFirst().connect()) {
            assertThat(session.ask(SETUP)).doesNotContain("!");
        }
        var workers =
                IntStream.range(0, WORKERS)
                        .<Callable<Integer>>mapToObj(number -> () -> work(number, transactions))
                        .toList();
        try (var threads = Executors.newFixedThreadPool(WORKERS)) {
            for (var committed : threads.invokeAll(workers)) {
                assertThat(committed.get()).isPositive();
            }
        }
    }

    /// Returns how many transactions have committed.
    private int work(int number, int transactions) {
        var random = new Random(number);
        int committed = 0;
        try (var session = nodes.get(number % nodes.size()).connect()) {
            session.ask("set ha.route = leader; set lock_timeout = 10");
            for (int i = 0; i < transactions; i++) {
                change(session, random);
                if (random.nextInt(20) == 0) {
                    changeLeader();
                }
                committed += session.ask("commit").equals("COMMIT\n") ? 1 : 0;
                assertThat(session.ask(VIOLATIONS)).matches("(SELECT 0|! 55P03.*)\\s(?s).*");
            }
        }
        return committed;
    }

    private static void change(Server.Connection session, Random random) {
        session.ask("begin isolation level " + LEVELS.get(random.nextInt(LEVELS.size())));
        session.ask("set constraints all " + (random.nextBoolean() ? "deferred" : "immediate"));
        for (int steps = 1 + random.nextInt(2); steps > 0; steps--) {
            var change = fill(CHANGES.get(random.nextInt(CHANGES.size())), random);
            assertThat(session.ask(change)).as(change).doesNotContain("! XX", "! 42", "! 0A");
            // Lets others come between.
            LockSupport.parkNanos(1);
        }
    }

    private static String fill(String text, Random random) {
        return BLANK.matcher(text)
                .replaceAll(blank -> {
                    int number = random.nextInt(6);
                    return blank.group().equals("?")
                            ? String.valueOf(number)
                            : "int4range(%d, %d)".formatted(number, number + 1 + random.nextInt(4));
                });
    }
}
