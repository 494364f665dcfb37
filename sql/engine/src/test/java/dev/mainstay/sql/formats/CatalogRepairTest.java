package dev.mainstay.sql.formats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.catalog.CatalogEditor;
import dev.mainstay.sql.catalog.CatalogObject;
import dev.mainstay.sql.catalog.CatalogSnapshot;
import dev.mainstay.sql.catalog.NotNull;
import dev.mainstay.sql.catalog.SessionCatalog;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.engine.SqlEngine;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Catalogs as an earlier build could leave them.
class CatalogRepairTest {
    private final TransactionManager transactions = MemoryReplica.standalone();
    private final MemoryServer server = new MemoryServer(transactions);
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private String ask(String text) {
        return client.ask(session, text);
    }

    /// Drops one object and nothing that depends on it.
    private void dropAlone(Function<CatalogSnapshot, @Nullable CatalogObject> finder) {
        edit(editor -> editor.drop(Objects.requireNonNull(finder.apply(editor.original()))));
    }

    private void edit(Consumer<CatalogEditor> change) {
        var transaction = transactions.begin(Isolation.READ_COMMITTED, false, 0);
        transaction.beginStatement(true);
        var catalog = new SessionCatalog(server.catalogs());
        var before = catalog.snapshot(transaction);
        change.accept(new CatalogEditor(transactions, transaction, catalog, before));
        transactions.commit(transaction);
    }

    @Test
    void aSoundCatalog_isLeftAlone() {
        var made =
                ask(
"""
create extension pgcrypto; create role clerk; create type mood as enum ('ok');
create domain small as int check (value < 5);
create type pair as (a small, b mood[]);
create table t (id serial primary key, p pair, up int references t,
  d bytea default digest('a', 'md5'));
create function f(t) returns setof pair language sql as 'select $1.p';
create view v as select id, p, f(t) from t group by id;
create index on t ((id + 1));
create table u (r t, rs t[], v v); create temp table scratch (id int);
grant select on v to clerk, public; comment on column t.id is 'key';
alter default privileges grant select on tables to clerk;
alter role all set work_mem = '8MB'
""");
        long before = transactions.store().lsn();

        assertThat(made).doesNotContain("!");
        assertThat(SqlEngine.repair(transactions, server.catalogs())).isEmpty();
        assertThat(transactions.store().lsn()).isEqualTo(before);
    }

    @Test
    void aTableWithoutSchemaAndOwner_canBeUsedAgain() {
        ask("create role clerk; create schema app; create table app.t (id serial, v text)");
        ask("alter table app.t owner to clerk; create view app.v as select t.v from app.t");
        dropAlone(catalog -> catalog.namespace("app"));
        dropAlone(catalog -> catalog.role("clerk"));
        ask("create schema app");

        assertThat(SqlEngine.repair(transactions, server.catalogs())).hasSize(2);

        var schema =
                ask("select schemaname from pg_tables where tableowner like 'lost_role_%'")
                        .lines()
                        .findFirst()
                        .orElseThrow();
        assertThat(ask("insert into " + schema + ".t (v) values ('a') returning id"))
                .startsWith("1\n");
        assertThat(ask("table " + schema + ".v")).startsWith("a\n");
        assertThat(SqlEngine.repair(transactions, server.catalogs())).isEmpty();
    }

    @Test
    void aTableWithoutItsType_isReported_andCanBeDropped() {
        ask("create type mood as enum ('ok'); create table t (m mood)");
        dropAlone(catalog ->
                catalog.objects().stream()
                        .filter(UserType.class::isInstance)
                        .findFirst()
                        .orElse(null));

        assertThat(SqlEngine.repair(transactions, server.catalogs()))
                .singleElement()
                .asString()
                .startsWith("relation \"t\" refers to");
        assertThat(ask("drop table t")).isEqualTo("DROP TABLE\n");
        assertThat(SqlEngine.repair(transactions, server.catalogs())).isEmpty();
    }

    @Test
    void aDefaultThatLostItsOuterCast_isUsedWithIt() {
        ask("create domain price as numeric(4,1) default '1.25'::text::numeric");
        edit(editor ->
                editor.original().objects().stream()
                        .filter(UserType.class::isInstance)
                        .map(UserType.class::cast)
                        .forEach(type -> editor.put(withDefault(type, "'1.25'::text"))));

        ask("create table t (p price)");

        assertThat(ask("insert into t default values returning p")).startsWith("1.3\n");
    }

    private static UserType withDefault(UserType type, String sql) {
        return new UserType(
                type.oid(),
                type.namespace(),
                type.name(),
                type.kind(),
                type.owner(),
                type.array(),
                type.labels(),
                type.base(),
                type.baseTypmod(),
                type.dimensions(),
                type.collation(),
                type.isNotNull(),
                sql,
                type.checks(),
                type.references(),
                NotNull.PLAIN);
    }
}
