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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Overlapping bookings never both commit, whatever sessions of two nodes do and whenever the
/// leader changes. A small heap limit makes their locks spill.
class ExclusionUnderFaultsTest {

    /// Each `?` is a small number, and each `R` a short range.
    private static final List<String> CHANGES =
            List.of(
                    "insert into T values (?, ? % 2, R)",
                    "insert into T values (?, ? % 2, R), (?, ? % 2, R) on conflict do nothing",
                    "update T set during = R where id = ?",
                    "update T set room = 1 - room where id = ?",
                    "update T set id = ? where id = ?",
                    "delete from T where during && R",
                    "savepoint s; delete from T where id = ?; insert into T values (?, 0, R);"
                            + " rollback to s");

    private static final String OVERLAPS =
            "select * from T a, T b where a.id < b.id and a.room + 0 = b.room + 0 and not"
                    + " isempty(a.during * b.during)";
    private static final List<String> LEVELS =
            List.of("read committed", "repeatable read", "serializable");
    private static final Pattern BLANK = Pattern.compile("[?R]");
    private static final String SETUP =
            """
            create extension btree_gist;
            create table booking (id int primary key, room int, during int4range,
            exclude using gist (room with =, during with &&));
            create table late (id int primary key, room int, during int4range,
            exclude using gist (int4range(room, room, '[]') with &&, during with &&)
            initially deferred)
            """;
    private static final int WORKERS = 4;

    private final MemoryReplica first = new MemoryReplica();
    private final MemoryReplica second = new MemoryReplica(first).standby();
    private final List<MemoryServer> nodes = List.of(node(first), node(second));
    private final Server.Connection here = connect(0);
    private final Server.Connection there = connect(1);

    private static MemoryServer node(MemoryReplica replica) {
        // As after a failure, a new leader does not wait for the locks of the other node.
        replica.setSilent();
        return new MemoryServer(replica.newTransactionManager(64_000));
    }

    private Server.Connection connect(int node) {
        var session = nodes.get(node).connect();
        session.ask("set ha.route = leader; set lock_timeout = 3");
        return session;
    }

    @BeforeEach
    void createTables() {
        assertThat(here.ask(SETUP)).doesNotContain("!");
    }

    @AfterEach
    void close() {
        here.close();
        there.close();
        nodes.forEach(MemoryServer::close);
    }

    private synchronized void changeLeader() {
        var old = first.isStandby() ? second : first;
        (first.isStandby() ? first : second).setStandby(false);
        old.setStandby(true);
    }

    @Test
    void aBookingThatLostItsLocks_isNotCommitted_onceAnOverlappingOneIsOpen() {
        here.ask("begin; insert into booking values (1, 1, '[1,5)')");
        changeLeader();
        there.ask("set lock_timeout = 0");
        assertThat(there.ask("begin; insert into booking values (2, 1, '[4,9)')"))
                .endsWith("INSERT 0 1\n");
        assertThat(here.ask("commit")).startsWith("! 40001");
        assertThat(there.ask("commit")).isEqualTo("COMMIT\n");
    }

    @Test
    void bookingsThatDoNotOverlap_bothSurviveALeaderChange() {
        here.ask("set lock_timeout = 0; begin; insert into booking values (1, 1, '[1,5)')");
        changeLeader();
        there.ask("set lock_timeout = 0; begin; insert into booking values (2, 1, '[5,9)')");
        assertThat(here.ask("commit") + there.ask("commit")).isEqualTo("COMMIT\nCOMMIT\n");
    }

    @Test
    void aLargeTransaction_keepsOutOnlyWhatOverlaps() {
        here.ask(
                "begin; insert into booking select i, 1, int4range(10 * i, 10 * i + 5) from"
                        + " generate_series(1, 200) i");
        assertThat(there.ask("insert into booking values (0, 1, '[24,26)')")).startsWith("! 55P03");
        assertThat(there.ask("set lock_timeout = 0; insert into booking values (0, 1, '[25,30)')"))
                .endsWith("INSERT 0 1\n");
        assertThat(here.ask("commit")).isEqualTo("COMMIT\n");
    }

    @Test
    void aLargeStatementOfAFollower_findsALateConflict() {
        here.ask("insert into booking values (0, 1, '[1504,1506)')");
        there.ask("set lock_timeout = 0");
        var load =
                "insert into booking select i, %d, int4range(10 * i, 10 * i + 5)"
                        + " from generate_series(1, 200) i";
        assertThat(there.ask(load.formatted(1))).contains("! 23P01");
        assertThat(there.ask(load.formatted(2))).isEqualTo("INSERT 0 200\n");
    }

    /// A second writer waits exactly if the first one's commit makes it fail.
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "int4range; a with &&; int4range(?, 9 + ?)",
                "int8range; a with &&; int8range(nullif(?, 0) - 4, nullif(?, 1) + 3, '(]')",
                "numrange; a with &&; numrange(? / 4.0, null, '()') - numrange(? / 4.0, null,"
                        + " '()')",
                "tsrange; a with &&; tsrange(date '2030-1-1' + ? * interval '20 s', null) -"
                        + " tsrange(date '2030-1-1' + ? * interval '20 s', null)",
                "int4multirange; a with &&; int4multirange(int4range(?, 8)) -"
                        + " int4multirange(int4range(?, 8))",
                "int4range; a with -|-; int4range(?, 8) - int4range(?, 9)",
                "text; a with <>; repeat('x', 7 * (? % 2)) || ? % 2",
                "inet; a inet_ops with &&; set_masklen('10.0.0.0'::inet + ?, 32 - ? % 3)"
            })
    void aWriterWaits_exactlyIfItConflicts(String type, String element, String value) {
        var random = new Random(1);
        here.ask("create table t (a %s, exclude using gist (%s))".formatted(type, element));
        try (var other = connect(0)) {
            for (int i = 0; i < 12; i++) {
                var insert = "insert into t values (" + value + ")";
                assertThat(here.ask("delete from t; commit; begin; " + fill(insert, random)))
                        .endsWith("INSERT 0 1\n");
                var rival = "begin; " + fill(insert, random);
                boolean hasWaited = other.ask(rival).contains("! 55P03");
                other.ask("rollback");
                here.ask("commit");
                assertThat(other.ask(rival).contains("! 23P01")).as(rival).isEqualTo(hasWaited);
                other.ask("rollback");
            }
        }
    }

    private static String fill(String text, Random random) {
        return BLANK.matcher(text)
                .replaceAll(blank -> {
                    int number = random.nextInt(8);
                    return blank.group().equals("?")
                            ? String.valueOf(number)
                            : "int4range(%d, %d)".formatted(number, number + 1 + random.nextInt(3));
                });
    }

    @Test
    void noOverlapIsEverCommitted() throws Exception {
        book(100);
    }

    @Tag("long")
    @Test
    void noOverlapIsEverCommitted_inALongRun() throws Exception {
        book(Integer.getInteger("transactions", 10_000));
    }

    private void book(int transactions) throws Exception {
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
        try (var session = connect(number % nodes.size())) {
            for (int i = 0; i < transactions; i++) {
                var table = random.nextBoolean() ? "booking" : "late";
                session.ask("begin isolation level " + LEVELS.get(random.nextInt(LEVELS.size())));
                for (int steps = 1 + random.nextInt(2); steps > 0; steps--) {
                    var change =
                            fill(CHANGES.get(random.nextInt(CHANGES.size())), random)
                                    .replace("T", table);
                    assertThat(session.ask(change))
                            .as(change)
                            .doesNotContain("! XX", "! 42", "! 0A");
                    // Lets others come between.
                    LockSupport.parkNanos(1);
                }
                if (random.nextInt(20) == 0) {
                    changeLeader();
                }
                committed += session.ask("commit").equals("COMMIT\n") ? 1 : 0;
                assertThat(session.ask(OVERLAPS.replace("T", table)))
                        .matches("(SELECT 0|! 55P03.*)\\s(?s).*");
            }
        }
        return committed;
    }
}
