package dev.mainstay.sql.subscription;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.service.Publishers;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.subscription.SubscriptionSession;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.type.Oids;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What a subscription's worker may commit. The tests play the publisher's part themselves.
class SubscriptionSessionTest {
    private static final long SLOT_LSN = 100;
    private static final long COPY_LSN = 200;
    private static final Publishers.TableName NAME = new Publishers.TableName("public", "t");
    private static final RemoteRelation REMOTE =
            new RemoteRelation(
                    "public",
                    "t",
                    false,
                    List.of(
                            new RemoteRelation.Column("k", Oids.INT4, true),
                            new RemoteRelation.Column("v", Oids.INT4, false)));

    private final List<Publishers.TableName> published = new ArrayList<>(List.of(NAME));
    private final MemoryReplica replica = new MemoryReplica();
    private final TransactionManager transactions = replica.newTransactionManager();
    private final MemoryServer server =
            MemoryServer.over(transactions).publishers(new FakePublisher()).start();
    private final TextClient client = new TextClient();
    private final Session user = server.open(client);
    private final List<SubscriptionSession> workers = new ArrayList<>();

    private final class FakePublisher implements Publishers {
        @Override
        public Published describe(Subscription subscription) {
            return new Published(published, List.of());
        }

        @Override
        public Slot createSlot(Subscription subscription) {
            return new Slot("7", SLOT_LSN);
        }

        @Override
        public void dropSlot(Subscription subscription) {}

        @Override
        public void alterSlot(Subscription subscription) {}

        @Override
        public boolean republishes(Subscription subscription) {
            return false;
        }
    }

    @BeforeEach
    void subscribe() {
        ask("create domain given as int not null; create table t (k int primary key, v given)");
        ask("create subscription s connection '' publication p");
        var worker = startWorker();
        var rows = new ByteArrayInputStream("1\t1\n".getBytes(StandardCharsets.UTF_8));
        worker.copy(
                worker.tablesToCopy().keySet().iterator().next(),
                NAME,
                List.of("k", "v"),
                rows::read,
                COPY_LSN);
    }

    @AfterEach
    void close() {
        workers.forEach(SubscriptionSession::close);
        user.close();
        server.close();
    }

    private String ask(String sql) {
        var answer = client.ask(user, sql);
        assertThat(answer).doesNotContain("! ");
        return answer.lines().findFirst().orElseThrow();
    }

    private String rows() {
        return ask("select string_agg(k || '=' || v, ' ' order by k) from t");
    }

    private SubscriptionSession startWorker() {
        var worker =
                new SubscriptionSession(
                        server.sessions(),
                        Subscription.all(server.sessions().currentCatalog()).getFirst(),
                        () -> {},
                        _ -> {});
        workers.add(worker);
        worker.start();
        return worker;
    }

    private static void insert(
            SubscriptionSession worker, long lsn, String key, @Nullable String value) {
        worker.change(REMOTE, lsn, table -> table.insert(new @Nullable Object[] {key, value}));
    }

    private static void assertFails(String code, Runnable work) {
        assertThatThrownBy(work::run)
                .isInstanceOfSatisfying(
                        SqlException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    @Test
    void aColumnThatThePublisherLacks_skipsItsDomainAsInPostgres() {
        ask("alter table t add own given default 1; alter table t alter own drop default");
        assertThatCode(() -> insert(startWorker(), COPY_LSN, "2", "2")).doesNotThrowAnyException();
    }

    @Test
    void aConsumerOfLocalChanges_getsNothingThatAWorkerHasApplied() {
        ask("create publication everything for all tables");
        ask("select pg_create_logical_replication_slot('o', 'pgoutput')");
        var worker = startWorker();
        insert(worker, COPY_LSN, "2", "2");
        worker.commit(COPY_LSN + 1);
        ask("insert into t values (3, 3)");

        var inserts =
                "select count(*) from pg_logical_slot_peek_binary_changes('o', null, null,"
                    + " 'proto_version', '4', 'publication_names', 'everything', 'origin', '%s')"
                    + " where get_byte(data, 0) = 73";
        assertThat(ask(inserts.formatted("any"))).isEqualTo("2");
        assertThat(ask(inserts.formatted("none"))).isEqualTo("1");
    }

    @Test
    void
            withoutRunAsOwner_triggersRunAsTheTablesOwner_whomTheSubscriptionsOwnerMustBeAbleToBecome() {
        ask("create role keeper; create role feeder; alter table t owner to keeper");
        ask(
                "create function who() returns trigger language plpgsql as $$ begin new.v ="
                        + " (current_user = 'keeper')::int; return new; end $$");
        ask(
                "create trigger who before insert on t for each row execute function who(); alter"
                        + " table t enable always trigger who");
        var first = startWorker();
        insert(first, COPY_LSN, "2", "9");
        first.commit(COPY_LSN + 1);
        ask(
                "alter subscription s set (run_as_owner = false); alter subscription s owner to"
                        + " feeder");
        assertFails("42501", () -> insert(startWorker(), COPY_LSN + 1, "3", "9"));

        ask("grant keeper to feeder with inherit false");
        var second = startWorker();
        insert(second, COPY_LSN + 1, "3", "9");
        second.commit(COPY_LSN + 2);
        assertThat(rows()).isEqualTo("1=1 2=0 3=1");
        second.truncate(List.of(REMOTE), false, COPY_LSN + 2);
        second.commit(COPY_LSN + 3);
        assertThat(ask("select count(*) from t")).isEqualTo("0");
    }

    @Test
    void aServerOtherThanTheOneThatCreatedTheSlot_isRefused() {
        ask("alter subscription s connection 'port=1'");

        assertFails("55000", () -> startWorker().checkPublisher("8"));
        startWorker().checkPublisher("7");
    }

    @Test
    void aSubscriptionWithoutItsOwnSlot_keepsToTheFirstServer() {
        ask("drop subscription s");
        ask("create subscription s connection '' publication p with (create_slot = false)");
        startWorker().checkPublisher("8");

        assertFails("55000", () -> startWorker().checkPublisher("7"));
    }

    @Test
    void aTruncate_isNotRefusedForAReferencingTableThatWasCopiedAfterIt() {
        ask("create table child (k int references t)");
        var child = new Publishers.TableName("public", "child");
        var both = List.of(REMOTE, new RemoteRelation("public", "child", false, List.of()));
        assertFails("0A000", () -> startWorker().truncate(both, false, COPY_LSN));

        published.add(child);
        ask("alter subscription s refresh publication");
        var worker = startWorker();
        var rows = new ByteArrayInputStream("2\n".getBytes(StandardCharsets.UTF_8));
        worker.copy(
                worker.tablesToCopy().keySet().iterator().next(),
                child,
                List.of("k"),
                rows::read,
                COPY_LSN + 9);
        worker.truncate(both, false, COPY_LSN);
        insert(worker, COPY_LSN, "2", "2");
        worker.commit(COPY_LSN + 9);

        assertThat(rows()).isEqualTo("2=2");
        assertThat(ask("table child")).isEqualTo("2");
    }

    @Test
    void changesThatTheCopyHas_areSkipped_andTheTableIsReadyOnceTheStreamPassesIt() {
        var worker = startWorker();
        insert(worker, COPY_LSN - 1, "1", "1");
        worker.commit(COPY_LSN - 1);
        assertThat(ask("select srsubstate from pg_subscription_rel")).isEqualTo("s");

        insert(worker, COPY_LSN, "2", "2");
        worker.commit(COPY_LSN + 1);

        assertThat(rows()).isEqualTo("1=1 2=2");
        assertThat(ask("select srsubstate from pg_subscription_rel")).isEqualTo("r");
    }

    @Test
    void aWorkerWithAnOutdatedPosition_appliesNothing() {
        var outdated = startWorker();
        var current = startWorker();
        insert(current, 300, "2", "2");
        current.commit(301);

        assertFails("40001", () -> insert(outdated, 300, "3", "3"));
        assertFails("40001", () -> outdated.commit(301));

        outdated.start();
        assertThat(outdated.position()).isEqualTo(301);
        assertThat(rows()).isEqualTo("1=1 2=2");
    }

    @Test
    void afterACommitWithoutAnAnswer_theWorkerStartsWhereTheLogSays() {
        var worker = startWorker();
        insert(worker, 300, "2", "2");
        replica.loseNextAnswer();
        assertFails("08007", () -> worker.commit(301));

        worker.start();

        assertThat(worker.position()).isEqualTo(301);
        assertThat(rows()).isEqualTo("1=1 2=2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "alter subscription s disable",
                "alter subscription s refresh publication",
                "drop subscription s"
            })
    void anOpenBatch_isRefusedAfterDdlOnItsSubscription(String ddl) {
        var worker = startWorker();
        insert(worker, 300, "2", "2");

        ask(ddl);

        assertFails("40001", () -> worker.commit(301));
        assertFails("40001", worker::start);
        assertThat(rows()).isEqualTo("1=1");
    }

    @Test
    void aTableThatIsRewrittenBeforeItsFirstChangeInABatch_getsTheChange() {
        var worker = startWorker();
        // A change that is skipped opens the batch without writing.
        worker.truncate(List.of(), false, 300);
        ask("alter table t alter k type bigint; create unique index on t (v)");

        worker.change(
                REMOTE,
                300,
                table -> table.update(new Object[] {"1", "1"}, new Object[] {"5", "6"}));
        worker.commit(301);

        assertThat(ask("set enable_seqscan = off")).isEqualTo("SET");
        assertThat(ask("select k from t where v = 6")).isEqualTo("5");
    }

    @Test
    void theLocalDomainAndTheOwnersPrivileges_areChecked() {
        assertFails("23502", () -> insert(startWorker(), 300, "2", null));

        ask(
                "create role demoted superuser; alter subscription s owner to demoted; alter role"
                        + " demoted nosuperuser");
        assertFails("42501", () -> insert(startWorker(), 300, "2", "2"));
    }

    /// Subscribes to a further table, and returns a worker that has copied `rows` into it.
    private SubscriptionSession copy(RemoteRelation remote, String rows, String... columns) {
        var name = new Publishers.TableName(remote.schema(), remote.name());
        published.add(name);
        ask("alter subscription s refresh publication");
        var worker = startWorker();
        worker.copy(
                worker.tablesToCopy().keySet().iterator().next(),
                name,
                List.of(columns),
                new ByteArrayInputStream(rows.getBytes(StandardCharsets.UTF_8))::read,
                COPY_LSN);
        return worker;
    }

    /// Describes the table `u` with REPLICA IDENTITY FULL.
    private static RemoteRelation withFullIdentity(String... columns) {
        return new RemoteRelation(
                "public",
                "u",
                true,
                Stream.of(columns)
                        .map(name -> new RemoteRelation.Column(name, Oids.TEXT, true))
                        .toList());
    }

    private static void update(
            SubscriptionSession worker, RemoteRelation remote, List<String> old, List<String> now) {
        worker.change(remote, 300, table -> table.update(old.toArray(), now.toArray()));
    }

    @Test
    void aMirror_takesRowsThatBreakChecksAndDomains_whichStillHoldForOthers() {
        ask("create domain small as int check (value < 9)");
        ask("create table u (n int check (n > 0), s small, a small[], g given)");
        ask("alter subscription s set (mirror = true)");
        var remote = withFullIdentity("n", "s", "a");

        var worker = copy(remote, "-1\t10\t{10}\n", "n", "s", "a");
        update(worker, remote, List.of("-1", "10", "{10}"), List.of("-2", "10", "{11}"));
        worker.commit(301);

        assertThat(ask("select u::text from u")).isEqualTo("(-2,10,{11},)");
        assertThat(client.ask(user, "update u set n = n")).contains("! 23514");
        assertThat(client.ask(user, "update u set n = 1, s = 10")).contains("! 23514");
        ask("alter subscription s set (mirror = false)");
        assertFails("23502", () -> insert(startWorker(), 400, "2", null));
    }

    @Test
    void aMirror_takesNulls_onlyIfTheConstraintIsNotValid() {
        ask("create table u (n int, m int not null); alter table u add not null n not valid");
        ask("alter subscription s set (mirror = true)");
        var remote = withFullIdentity("n", "m");

        copy(remote, "\\N\t1\n", "n", "m").commit(301);

        assertThat(ask("select u::text from u")).isEqualTo("(,1)");
        assertThat(client.ask(user, "update u set m = 2")).contains("! 23502");
        assertFails(
                "23502",
                () ->
                        startWorker()
                                .change(
                                        remote,
                                        400,
                                        table -> table.insert(new Object[] {"1", null})));
    }

    @Test
    void aMirror_computesGeneratedColumns_withTheDatabasesSearchPath_whetherTheyAreSentOrNot() {
        ask("create schema lib; create function lib.two() returns int immutable return 2");
        ask(
                "create function twice(n int) returns int immutable language plpgsql as 'begin"
                        + " return two() * n; end'");
        ask("create table u (n int, g int generated always as (twice(n)) stored primary key)");
        ask("alter database postgres set search_path = lib; alter subscription s set (mirror)");

        var worker = copy(withFullIdentity(), "1\n", "n");
        update(worker, withFullIdentity("n"), List.of("1"), List.of("2"));
        update(worker, withFullIdentity("n", "g"), List.of("2", "4"), List.of("3", "6"));
        worker.commit(301);

        assertThat(ask("select u::text from u")).isEqualTo("(3,6)");
    }

    @Test
    void aMirror_truncatesATableWhoseReferencingTableIsNotPublished() {
        ask("create table u (k int references t) partition by list (k)");
        ask("alter subscription s set (mirror)");
        var worker = startWorker();

        worker.truncate(List.of(REMOTE), false, 300);
        worker.commit(301);

        assertThat(ask("select count(*) from t")).isEqualTo("0");
    }

    @Test
    void underIdentityFull_aDeferrableKeyWithDuplicates_doesNotChooseTheRow() {
        ask("create table u (k int primary key deferrable, v text)");
        var remote = withFullIdentity("k", "v");

        var worker = copy(remote, "1\ta\n2\tb\n", "k", "v");
        update(worker, remote, List.of("1", "a"), List.of("2", "a"));
        update(worker, remote, List.of("2", "b"), List.of("3", "b"));
        worker.commit(301);

        assertThat(ask("select string_agg(k || v, ' ' order by k) from u")).isEqualTo("2a 3b");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    json     | [1]         | [ 1]
                    json[]   | {1}         | {2}
                    jsonpath | $."a"       | $."b"
                    pair     | (1,[])      | (1,{})
                    """)
    void underIdentityFull_aValueWithoutEquality_findsItsRow(
            String type, String one, String other) {
        ask("create type pair as (n int, j json); create table u (v " + type + ")");
        var remote = withFullIdentity("v");

        var worker = copy(remote, one + "\n" + other + "\n", "v");
        worker.change(remote, 300, table -> table.delete(new Object[] {other}));
        worker.commit(301);

        assertThat(ask("select string_agg(v::text, ' ') from u")).isEqualTo(one);
    }

    @Test
    void aPublisherWithAnotherKey_isRefused() {
        ask("alter table t drop constraint t_pkey, add primary key (v)");
        assertThatThrownBy(() ->
                        startWorker()
                                .change(
                                        REMOTE,
                                        300,
                                        table -> table.delete(new Object[] {"1", "1"})))
                .hasMessageStartingWith("publisher did not send replica identity column");

        ask("alter table t drop constraint t_pkey");
        assertThatThrownBy(() ->
                        startWorker()
                                .change(
                                        REMOTE,
                                        300,
                                        table -> table.delete(new Object[] {"1", "1"})))
                .hasMessageContaining("has neither REPLICA IDENTITY index nor PRIMARY KEY");
    }
}
