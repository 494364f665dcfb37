package dev.mainstay.sql.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.formats.OldData;
import dev.mainstay.sql.maintenance.IndexUpgrade;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Expression and partial indexes of format 3, which have no records and may hold stale entries.
class StaleIndexEntriesTest {

    private final TransactionManager transactions = MemoryReplica.standalone();
    private final MemoryServer server = new MemoryServer(transactions);
    private final OldData old = new OldData(server);
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);
    private final IndexUpgrade upgrade = new IndexUpgrade(transactions, server.sessions());

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private String ask(String text) {
        return client.ask(session, text);
    }

    private void run(String text) {
        assertThat(ask(text)).doesNotContain("!");
    }

    /// Returns the values of a query's only column, separated by blanks.
    private String values(String query) {
        return ask(query).replaceFirst("SELECT \\d+\n$", "").replace('\n', ' ').strip();
    }

    private List<String> upgrade() {
        var report = new ArrayList<String>();
        assertThat(upgrade.isNeeded()).isTrue();
        upgrade.run(report::add);
        assertThat(upgrade.isNeeded()).isFalse();
        return report;
    }

    /// Runs an upgrade that fails with these words, and returns what it has reported.
    private List<String> failingUpgrade(IndexUpgrade leader, String... words) {
        var report = new ArrayList<String>();
        assertThat(leader.isNeeded()).isTrue();
        assertThatThrownBy(() -> leader.run(report::add))
                .hasMessageContainingAll(words)
                .hasMessageNotContaining("_ccnew");
        return report;
    }

    /// Gives a new table two rows of one day, which its indexes hold under different days.
    private void insertHiddenDuplicates(String table) {
        run("insert into %s values (1, '2030-01-01 23:00Z')".formatted(table));
        run("set timezone = 'Asia/Tokyo'");
        run("insert into %s values (2, '2030-01-01 23:00Z')".formatted(table));
        run("set timezone = 'UTC'");
    }

    /// Row 1 is deleted, row 2 has another tenant and row 3 another time, and their entries stay.
    @BeforeEach
    void leaveStaleEntries() {
        run(
                """
                create function day_of(timestamptz) returns date immutable language plpgsql
                    as 'begin return $1::date; end';
                create table tenant (id int primary key); insert into tenant select generate_series(1, 9);
                create table t (id int primary key, tenant int references tenant on delete cascade,
                    at timestamptz);
                create unique index by_day on t (tenant, day_of(at));
                create index first_day on t (tenant) where day_of(at) = '2024-01-01';
                set timezone = 'UTC'; set enable_seqscan = off;
                insert into t select g, g, '2024-01-01 23:30Z' from generate_series(1, 5) g
                """);
        old.dropEntryRecords();
        run(
                """
                set timezone = 'Europe/Berlin'; delete from t where id = 1;
                update t set tenant = 9 where id = 2;
                update t set at = '2024-03-01 12:00Z' where id = 3; set timezone = 'UTC'
                """);
    }

    @Test
    void scans_returnEachMatchingRowOnce() {
        assertThat(ask("explain select id from t where tenant = 1")).contains("by_day");
        assertThat(values("select id from t where tenant in (1, 2)")).isEmpty();
        assertThat(values("select id from t where tenant > 0 order by tenant"))
                .isEqualTo("3 4 5 2");
        assertThat(values("select min(tenant) from t")).isEqualTo("3");
        assertThat(values("select id from t where tenant = 3 and day_of(at) = '2024-01-01'"))
                .isEmpty();
        assertThat(
                        values(
                                "select tenant from t where day_of(at) = '2024-01-01' and tenant <"
                                        + " 9 order by 1"))
                .isEqualTo("4 5");
        assertThat(
                        values(
                                "select id from t where tenant > 0 order by tenant, day_of(at) desc"
                                        + " limit 2"))
                .isEqualTo("3 4");
        assertThat(ask("delete from t where tenant = 2")).isEqualTo("DELETE 0\n");
        run("set timezone = 'Asia/Tokyo'");
        assertThat(values("select id from t where tenant = 4")).isEqualTo("4");
    }

    @Test
    void aPolicy_hidesTheRowOfAStaleEntry() {
        run(
                """
                create role reader; grant select on t to reader; alter table t enable row level security;
                create policy own on t using (tenant = 2); set role reader
                """);
        assertThat(values("select at from t")).isEmpty();
    }

    @Test
    void aStaleEntry_isNoDuplicate() {
        run("insert into t values (11, 1, '2024-01-01 10:00Z'), (13, 3, '2024-01-01 10:00Z')");
        run(
                "insert into t values (12, 2, '2024-01-01 10:00Z') on conflict (tenant, day_of(at))"
                        + " do update set id = 99");
        assertThat(ask("insert into t values (14, 4, '2024-01-01 10:00Z')")).startsWith("! 23505");
        run("set timezone = 'Europe/Berlin'");
        assertThat(ask("insert into t values (14, 4, '2024-01-01 10:00Z')")).startsWith("! 23505");
        assertThat(values("select id from t where tenant > 0 order by id"))
                .isEqualTo("2 3 4 5 11 12 13");
    }

    @Test
    void aDelete_leavesTheEntryOfAnotherRow() {
        run("insert into t values (14, 4, '2024-01-02 10:00Z')");
        run("set timezone = 'Europe/Berlin'; delete from t where id = 4");
        assertThat(values("select id from t where tenant = 4")).isEqualTo("14");
    }

    @Test
    void aCascade_deletesOnlyChildren() {
        run("delete from tenant where id in (1, 2, 3)");
        assertThat(values("select id from t order by id")).isEqualTo("2 4 5");
    }

    @Test
    void amcheck_findsTheEntries_andTheUpgradeRemovesThem_inEveryDatabase() {
        run("create database copy template postgres");
        run("create extension amcheck");
        assertThat(ask("select bt_index_check('by_day')")).startsWith("! XX002");
        assertThat(ask("select bt_index_check('first_day')")).startsWith("! XX002");

        assertThat(upgrade()).hasSize(4).allMatch(line -> line.contains("has been rebuilt"));

        run("select bt_index_check(indexrelid, true) from pg_index where indrelid = 't'::regclass");
        run(
                "set timezone = 'Europe/Berlin'; delete from t where id = 4; select"
                        + " bt_index_check('by_day')");
        assertThat(ask("explain select tenant from t where tenant = 5"))
                .contains("Index Only Scan");
    }

    @Test
    void anExclusionConstraint_isRebuiltToo() {
        run(
                """
                create table stay (a int, b int, exclude using gist (int4range(a, b) with &&));
                insert into stay values (1, 5)
                """);
        old.dropEntryRecords();
        assertThat(upgrade()).hasSize(3).allMatch(line -> line.contains("has been rebuilt"));
        assertThat(ask("insert into stay values (4, 6)")).startsWith("! 23P01");
        assertThat(ask("reindex index concurrently stay_int4range_excl")).startsWith("! 0A000");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "exclude using btree (day_of(at) with =)",
                "exclude using hash (day_of(at) with =) deferrable",
                "exclude using gist (int4range((day_of(at) - '2030-01-01') * 99, (day_of(at) -"
                        + " '2030-01-01') * 99 + 1) with &&)",
                "exclude (at with =) where (day_of(at) = '2030-01-01')",
                "unique"
            })
    void aViolatedConstraint_failsEveryRun_untilItIsRepaired(String constraint) {
        run("create table d (id int primary key, at timestamptz)");
        run(
                constraint.equals("unique")
                        ? "create unique index one on d (day_of(at))"
                        : "alter table d add constraint one " + constraint);
        old.dropEntryRecords();
        insertHiddenDuplicates("d");
        String[] words = {
            "index public.one of database postgres may lack rows", "\"one\": Key (", "2030-01-01"
        };

        assertThat(failingUpgrade(upgrade, words)).hasSize(3);
        assertThat(failingUpgrade(upgrade, words)).as("attempts of the second run").isEmpty();
        var restarted = new IndexUpgrade(transactions, server.sessions());
        assertThat(failingUpgrade(restarted, words)).hasSize(1);
        assertThat(values("select count(*) from pg_index where not indisvalid")).isEqualTo("0");

        run("delete from d where id = 2");
        run("reindex index concurrently one");
        assertThat(upgrade.isNeeded()).isFalse();
        assertThat(ask("insert into d values (2, '2030-01-01 23:00Z')")).startsWith("! 23");
    }

    @Test
    void eachFailedIndex_isNamed_untilItIsDropped() {
        run("create table d (id int, at timestamptz); create unique index one on d (day_of(at))");
        old.dropEntryRecords();
        insertHiddenDuplicates("d");
        run("create database copy template postgres");
        failingUpgrade(upgrade, "2 indexes", "one of database postgres", "one of database copy");

        run("drop database copy");
        run("alter index one rename to two");
        assertThat(failingUpgrade(upgrade, "index public.two of database postgres")).isEmpty();
        run("drop index two");
        assertThat(upgrade.isNeeded()).isFalse();
    }

    @Test
    void aValueThatMovesBetweenRows_isNoConflict_whileAConstraintIsRebuilt() {
        run(
                """
                create table d (id int primary key, n int, exclude (abs(n) with =));
                insert into d select g, g from generate_series(1, 2000) g
                """);
        old.dropEntryRecords();
        var rotate =
                """
                update d set n = n + 5000 where id in (1999, 2000);
                update d set n = 8999 - n where id in (1999, 2000)
                """;
        var isDone = new AtomicBoolean();
        var answers = new TextClient();
        try (var writer = server.open(answers)) {
            var writes =
                    CompletableFuture.runAsync(() -> {
                        while (!isDone.get()) {
                            assertThat(answers.ask(writer, rotate)).doesNotContain("!");
                        }
                    });
            try {
                assertThat(upgrade())
                        .hasSize(3)
                        .allMatch(line -> line.contains("has been rebuilt"));
            } finally {
                isDone.set(true);
                writes.join();
            }
        }
    }

    @Test
    void aWriter_findsItsConflictInTheCopy_whileAConstraintIsRebuilt() {
        run("create table d (id int, at timestamptz, constraint one exclude (day_of(at) with =))");
        old.dropEntryRecords();
        insertHiddenDuplicates("d");
        assertThat(ask("reindex index concurrently one")).startsWith("! 23P01");

        run("delete from d where id = 1");
        assertThat(ask("insert into d values (3, '2030-01-01 10:00Z')")).startsWith("! 23P01");
    }

    @ParameterizedTest
    @ValueSource(strings = {"55000", "U0001", "XX000", "40001", "53200", "57014"})
    void whateverAFunctionRaises_itsRowCanBeCorrectedOrDeleted(String code) {
        run(
                """
                create table banned (id int);
                create function checked(int) returns int immutable language plpgsql as $$ begin
                    if $1 in (select id from public.banned) then raise sqlstate '%s'; end if;
                    return $1; end $$;
                create index checks on t (checked(id)); insert into banned values (4), (5)
                """
                        .formatted(code));
        old.dropEntryRecords();
        failingUpgrade(upgrade, "index public.checks of database postgres may lack rows", code);

        assertThat(ask("update t set id = 6 where id = 4")).isEqualTo("UPDATE 1\n");
        assertThat(ask("delete from t where id = 5")).isEqualTo("DELETE 1\n");
    }

    @Test
    void aLockTimeoutInAFunction_failsTheDelete() {
        run(
                """
                create table divisor as select 1 as n;
                create function part(int) returns int immutable language plpgsql
                    as 'begin return $1 / (select n from public.divisor); end';
                create index parts on t (part(id))
                """);
        old.dropEntryRecords();
        try (var other = server.open(client)) {
            client.ask(other, "begin; lock divisor");
            run("set lock_timeout = 1");
            assertThat(ask("delete from t where id = 5")).startsWith("! 55P03");
        }
    }

    @Test
    void anIndexThatCannotBeBuilt_staysInUse_andItsRowsCanBeDeleted() {
        run(
                """
                create table divisor as select 1 as n;
                create function part(int) returns int immutable language plpgsql
                    as 'begin return $1 / (select n from public.divisor); end';
                create index parts on t (tenant, part(id)); update divisor set n = 0
                """);
        old.dropEntryRecords();
        failingUpgrade(upgrade, "index public.parts of database postgres may lack rows");
        assertThat(values("select count(*) from pg_index where not indisvalid")).isEqualTo("0");
        assertThat(ask("delete from t where id = 4")).isEqualTo("DELETE 1\n");
        assertThat(values("select id from t where tenant in (4, 5)")).isEqualTo("5");
    }

    @Test
    void theCopyOfAnInterruptedRebuild_isDropped() {
        try (var writer = server.open(client)) {
            client.ask(writer, "begin; delete from t where id = 5");
            run("set lock_timeout = 1");
            assertThat(ask("reindex index concurrently by_day")).startsWith("! 55P03");
        }
        assertThat(upgrade().getFirst())
                .startsWith("index public.by_day_ccnew of database postgres was left");
        assertThat(values("select count(*) from pg_index where not indisvalid")).isEqualTo("0");
    }

    @Test
    void indexWithInclude_ofFormat3_storesItsValuesOnlyAfterReindex() {
        run(
                "create table covered (k int, v text); create index covering on covered (k) include"
                        + " (v)");
        old.changeIndexes(index -> index.withStoredFrom(0));
        run("insert into covered values (1, 'old'); set enable_seqscan = off");
        var query = "select v from covered where k = 1";
        run("update covered set v = 'new'");
        assertThat(ask("explain " + query)).contains("Index Scan");
        assertThat(values(query)).isEqualTo("new");
        run("reindex index concurrently covering");
        assertThat(ask("explain " + query)).contains("Index Only Scan");
        assertThat(values(query)).isEqualTo("new");
    }
}
