package dev.mainstay.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Keys hold whatever sessions of two nodes do at the same time, and whenever their locks are lost.
class ConstraintsUnderFaultsTest {

    private static final String SETUP =
            """
            create table parent (id int primary key, code int unique);
            create table child (id int primary key, parent int references parent);
            create table follower (id int primary key,
                parent int references parent on delete cascade on update cascade);
            create index on follower (parent);
            create table bearer (id int primary key, code int references parent (code));
            create table late (id int primary key, place int unique deferrable initially deferred,
                code int references parent (code) on delete set null deferrable initially deferred);
            insert into parent values (1, 1), (2, 2);
            """;

    private static final String BROKEN =
            """
            select 'child' from child where parent not in (select id from parent)
            union all select 'follower' from follower where parent not in (select id from parent)
            union all select 'bearer' from bearer where code not in (select code from parent)
            union all select 'late' from late where code is not null
                and code not in (select code from parent)
            union all select 'index' from follower f where (id, parent) not in
                (select id, parent from follower where parent = f.parent)
            union all select 'code' from parent group by code + 0 having count(*) > 1
            union all select 'place' from late group by place + 0 having count(*) > 1
            """;

    private static final String EVERY_KEY =
            """
            set lock_timeout = 1;
            delete from child; delete from bearer; delete from late; delete from parent;
            insert into parent select i, i from generate_series(0, 3) i;
            insert into child table parent; insert into follower table parent;
            insert into bearer table parent; insert into late select id, id, id from parent
            """;

    /// Each `?` is a small number.
    private static final List<String> CHANGES =
            """
            insert into parent values (?, ?) on conflict do nothing
            insert into parent values (?, ?)
            delete from parent where id = ?
            delete from parent where code = ?
            update parent set id = ? where id = ?
            update parent set code = ? where id = ?
            insert into child values (?, ?)
            delete from child where id = ?
            delete from child where parent = ?
            update child set id = ? where id = ?
            update child set parent = ? where id = ?
            insert into follower values (?, ?)
            update follower set id = ? where id = ?
            update follower set parent = ? where id = ?
            insert into bearer values (?, ?)
            delete from bearer where code = ?
            delete from bearer where id = ?
            update bearer set id = ? where id = ?
            insert into late values (?, ?, ?)
            update late set id = ? where id = ?
            update late set place = ?, code = ? where id = ?
            delete from late where id = ?
            insert into parent values (?, ?) on conflict (id) do update set code = excluded.code
            insert into parent values (?, ?) on conflict (code) do update set id = excluded.id
            update parent set id = 3 - id, code = 3 - code where id < ?
            insert into child values (?, ?) on conflict (id) do update set parent = excluded.parent
            savepoint s; delete from parent where id = ?; rollback to s
            savepoint s; insert into child values (?, ?); rollback to s
            savepoint s; set constraints all immediate; delete from late where id = ?; rollback to s
            select from parent where id = ? for share
            """
                    .lines()
                    .toList();

    private static final List<String> DEFINITIONS =
            List.of(
                    "truncate child",
                    "truncate late",
                    "alter table parent alter code type int using code + 0",
                    "alter table bearer alter code type int using 3 - code",
                    "alter table follower alter id type int using id + 0",
                    "create index if not exists by_parent on child (parent)",
                    "drop index if exists by_parent");

    private static final List<String> LEVELS =
            List.of("read committed", "read committed", "repeatable read", "serializable");

    private static final Pattern NUMBER = Pattern.compile("\\?");
    private static final int WORKERS = 6;
    private static final int TRANSACTIONS = Integer.getInteger("transactions", 2_000);

    private final MemoryReplica first = new MemoryReplica();
    private final MemoryReplica second = new MemoryReplica(first).standby();
    private final List<MemoryServer> nodes = List.of(server(first, 0), server(second, 1));
    private final Speaker here = new Speaker(0);
    private final Speaker there = new Speaker(1);

    private static MemoryServer server(
            MemoryReplica replica,
            int node) { // As after a failure, a new leader does not wait for the locks of the
        // other node.
        replica.setSilent();
        var transactions = replica.newTransactionManager();
        return MemoryServer.over(transactions).node(node).start();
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
    void aChildThatLostItsLock_isCommitted_ifItsParentIsLeftAlone() {
        here.ask("begin; insert into child values (1, 1); insert into bearer values (1, 1)");
        changeLeader();

        assertThat(here.ask("commit")).isEqualTo("COMMIT\n");
        assertThat(there.ask("delete from parent where id = 1")).startsWith("! 23503");
    }

    @Test
    void aChildThatLostItsLock_isNotCommitted_whileSomebodyDeletesItsParent() {
        here.ask("begin; insert into child values (1, 1)");
        changeLeader();
        assertThat(there.ask("begin; delete from parent where id = 1")).endsWith("DELETE 1\n");

        assertThat(here.ask("commit")).startsWith("! 40001");
        assertThat(there.ask("commit")).isEqualTo("COMMIT\n");
        assertThat(there.ask(BROKEN)).isEqualTo("SELECT 0\n");
    }

    @Test
    void aChildThatLostItsLock_isNotCommitted_ifItsParentHasMoved() {
        here.ask("begin; insert into bearer values (1, 1)");
        changeLeader();
        there.ask("update parent set id = 9 where id = 1");
        assertThat(there.ask("begin; delete from parent where id = 9")).endsWith("DELETE 1\n");

        assertThat(here.ask("commit")).startsWith("! 40001");
        assertThat(there.ask("commit")).isEqualTo("COMMIT\n");
    }

    @Test
    void aChildThatLostItsLock_isNotCommitted_ifItsParentsKeyIsAnotherRows() {
        here.ask("begin; insert into bearer values (1, 1)");
        changeLeader();
        there.ask("update parent set code = 6 where id = 1; insert into parent values (3, 1)");
        assertThat(there.ask("begin; delete from parent where id = 3")).endsWith("DELETE 1\n");
        assertThat(here.ask("insert into bearer values (2, 6)")).startsWith("! 40001");
        assertThat(here.ask("commit")).isEqualTo("ROLLBACK\n");
    }

    @Test
    void aChildThatLostItsLock_isNotCommitted_ifItsParentsTableWasWrittenAnew() {
        here.ask("begin; insert into child values (1, 1)");
        changeLeader();
        there.ask("alter table parent add other float8 default random()");
        assertThat(there.ask("delete from parent where id = 1")).isEqualTo("DELETE 1\n");

        assertThat(here.ask("commit")).startsWith("! 40001");
    }

    @Test
    void whoReadsAnOldState_looksForChildrenInNoOldTable() {
        here.ask("begin isolation level repeatable read; select from parent");
        there.ask("truncate child; insert into child values (1, 1)");

        assertThat(here.ask("delete from parent where id = 1")).startsWith("! 23503");
    }

    @Test
    void aCascade_doesNotPassByAnIndexThatCameMeanwhile() {
        here.ask(
                """
                insert into follower values (1, 1);
                create function indexing() returns trigger language plpgsql as
                    'begin create unique index on follower (parent); return old; end';
                create trigger indexing before delete on parent for each row execute function indexing()
                """);

        assertThat(here.ask("delete from parent where id = 1")).isEqualTo("DELETE 1\n");

        here.ask("insert into parent (id) values (1)");
        assertThat(here.ask("insert into follower values (2, 1)")).isEqualTo("INSERT 0 1\n");
        assertThat(here.ask("insert into follower values (3, 1)")).startsWith("! 23505");
    }

    @Test
    void aChildThatWasTakenBack_needsNoParent() {
        here.ask("set lock_timeout = 1");
        here.ask("begin; insert into child values (2, 2); savepoint s");
        here.ask("insert into child values (1, 1); rollback to s");
        changeLeader();
        assertThat(there.ask("begin; delete from parent where id = 1")).endsWith("DELETE 1\n");

        assertThat(here.ask("commit")).isEqualTo("COMMIT\n");
        assertThat(there.ask("commit")).isEqualTo("COMMIT\n");
    }

    @Test
    void aChildWhoseCommitHasNoAnswer_keepsItsParent_untilThatIsDecided() {
        here.ask("set ha.commit_timeout = 1");
        first.loseMajority();
        assertThat(here.ask("insert into child values (1, 1)")).contains("! 08007");

        var meanwhile = there.ask("select from parent where id = 1 for update nowait");
        first.findMajority(false);

        assertThat(meanwhile).startsWith("! 55P03");
        assertThat(there.ask("delete from parent where id = 1")).startsWith("! 23503");
    }

    @Test
    void noKeyIsEverBroken() throws Exception {
        var workers = new ArrayList<Callable<Integer>>();
        for (int i = 0; i < WORKERS; i++) {
            int number = i;
            workers.add(() -> work(number));
        }
        try (var threads = Executors.newFixedThreadPool(WORKERS)) {
            for (var committed : threads.invokeAll(workers)) {
                assertThat(committed.get()).isPositive();
            }
        }

        for (int i = 0; i < nodes.size(); i++) {
            changeLeader();
            assertThat(here.ask(EVERY_KEY)).as("no lock is left").doesNotContain("!");
        }
    }

    /// Answers how many transactions it has committed.
    private int work(int number) {
        var random = new SplittableRandom(number);
        int committed = 0;
        try (var speaker = new Speaker(number % nodes.size())) {
            // There are many deadlocks.
            speaker.ask("set lock_timeout = 3");
            for (int i = 0; i < TRANSACTIONS; i++) {
                speaker.ask("begin isolation level " + LEVELS.get(random.nextInt(LEVELS.size())));
                for (int steps = 1 + random.nextInt(3); steps > 0; steps--) {
                    assertThat(speaker.ask(change(random))).doesNotContain("! XX", "! 42", "! 0A");
                    // Lets others come between.
                    LockSupport.parkNanos(1);
                }
                if (random.nextInt(20) == 0) {
                    changeLeader();
                }
                committed += speaker.ask("commit").equals("COMMIT\n") ? 1 : 0;
                // The check may time out behind DDL.
                assertThat(speaker.ask(BROKEN)).matches("(SELECT 0|! (55P03|40P01).*)\\s(?s).*");
            }
        }
        return committed;
    }

    private static String change(RandomGenerator random) {
        var kind = random.nextInt(50) == 0 ? DEFINITIONS : CHANGES;
        var change = kind.get(random.nextInt(kind.size()));
        return NUMBER.matcher(change).replaceAll(_ -> String.valueOf(random.nextInt(4)));
    }

    /// A session that writes on whichever node it is.
    private final class Speaker implements AutoCloseable {

        private final TextClient client = new TextClient();
        private final Session session;

        private Speaker(int node) {
            session = nodes.get(node).open(client);
            ask("set ha.route = leader");
        }

        private String ask(String text) {
            return client.ask(session, text);
        }

        @Override
        public void close() {
            session.close();
        }
    }
}
