package dev.mainstay.sql.type;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.catalog.CatalogCodec;
import dev.mainstay.sql.catalog.CatalogEditor;
import dev.mainstay.sql.catalog.SessionCatalog;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.client.Login;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// What `scripts/collation` cannot compare with PostgreSQL: the locales of the C library, plans,
/// and another version of ICU.
class CollationsTest {

    private final TransactionManager transactions = MemoryReplica.standalone();
    private final MemoryServer server = new MemoryServer(transactions);
    private final TextClient client = new TextClient();
    private Session session = server.open(client);

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private String ask(String text) {
        return client.ask(session, text);
    }

    private void connect(String database) {
        session.close();
        session = server.sessions().open(new Login("postgres", true, database), client);
    }

    private void createEnglishDatabase() {
        ask("create database en template template0 locale_provider libc locale 'en_US.UTF-8'");
        connect("en");
        ask("create table t (k text primary key, v text); create index t_v on t (v)");
        ask("insert into t select x, x from unnest('{b,A,a,B,é,a c,ab,_d}'::text[]) x");
    }

    @Test
    void aDatabasesLocale_ordersItsTextsAsGlibcDoes_andItsCopiesToo() {
        createEnglishDatabase();
        ask("create collation own from \"sv_SE.utf8\"");
        connect("postgres");
        assertThat(ask("select 'a' < 'B'")).startsWith("f\n");
        assertThat(ask("create database other template en locale 'C'"))
                .contains("22023 new collation (C)");
        assertThat(ask("create database other locale 'de_DE'")).contains("22023");
        assertThat(ask("create database other template template0 locale 'xx_YY'"))
                .contains("42809");
        ask("create database other template en");
        connect("other");

        assertThat(ask("select string_agg(k, ',' order by k) from t"))
                .startsWith("a,A,ab,a c,b,B,_d,é\n");
        assertThat(ask("select k from t where k > 'B' order by k limit 1")).startsWith("_d\n");
        assertThat(
                        ask(
                                "select current_setting('lc_collate'), '\"a\"'::jsonb < '\"B\"',"
                                        + " 'z' < 'ä' collate own, 'a'::name < 'B', upper('ß'),"
                                        + " upper('i' collate \"tr_TR\")"))
                .startsWith("en_US.UTF-8|t|t|f|ß|İ\n");
    }

    @Test
    void anIndex_servesItsOwnCollation_andEqualityUnderEveryDeterministicOne() {
        createEnglishDatabase();
        ask("set enable_seqscan = off");

        assertThat(ask("explain select * from t where k = 'a'")).contains("Index Cond: (k = ");
        assertThat(ask("explain select * from t where v = 'a' collate \"C\""))
                .contains("Index Cond: (v = ");
        assertThat(ask("explain select v from t where v > 'a' order by v"))
                .contains("Index Only Scan using t_v", "Index Cond")
                .doesNotContain("Sort");
        assertThat(
                        ask(
                                "explain select v from t where v > 'a' collate \"C\" order by v"
                                        + " collate \"C\""))
                .contains("Sort")
                .doesNotContain("Index Cond");
        assertThat(ask("explain select v from t where v like 'a%'")).doesNotContain("Index Cond");
        ask("create index t_pattern on t (v text_pattern_ops)");
        assertThat(ask("explain select v from t where v like 'a%'"))
                .contains("t_pattern", "Index Cond");
    }

    @Test
    void aSortThatSpills_obeysTheCollation() {
        ask("set work_mem = '64kB'");

        assertThat(
                        ask(
                                """
                                select count(*) filter (where v < before), count(*)
                                from (select v, lag(v) over () before
                                from (select chr(65 + g % 2 * 32 + g % 23) || g::text collate "en-x-icu" v
                                      from generate_series(1, 4000) g order by 1) s) s
                                """))
                .startsWith("0|4000\n");
    }

    @Test
    void anIndexOfAnotherIcuVersion_isNeitherSearchedNorWritten_untilItIsRebuilt() {
        ask(
                "create table t (k text collate \"en-x-icu\" primary key, v text collate"
                        + " \"en-x-icu\" unique)");
        ask("insert into t values ('a', 'a'), ('B', 'B'); set enable_seqscan = off");
        pretendOtherVersion("t");

        assertThat(ask("explain select * from t where k = 'a' or v > 'a' order by k"))
                .contains("Sort")
                .doesNotContain("Index Cond");
        assertThat(ask("select v from t where k = 'a'")).startsWith("a\n");
        assertThat(ask("select k from t where v >= 'a' order by v")).startsWith("a\nB\n");
        assertThat(ask("insert into t values ('a', 'c')"))
                .contains("55000", "another version of its collation");

        assertThat(ask("reindex table t")).isEqualTo("REINDEX\n");
        assertThat(ask("insert into t values ('a', 'c')")).contains("23505");
        assertThat(ask("insert into t values ('c', 'c')")).isEqualTo("INSERT 0 1\n");
        assertThat(ask("explain select * from t where v = 'a'")).contains("Index Cond");
    }

    /// Changes the collator's version in the stored descriptor of a table.
    private void pretendOtherVersion(String name) {
        var version = Collator.of(Collator.Kind.ICU, "en", true).version();
        var transaction = transactions.begin(Isolation.READ_COMMITTED, false, 0);
        transaction.beginStatement(true);
        var catalog = new SessionCatalog(server.catalogs());
        var before = catalog.snapshot(transaction);
        var table =
                before.relations().stream()
                        .filter(one -> one.name().equals(name))
                        .findAny()
                        .orElseThrow();
        var value =
                new String(CatalogCodec.encode(table), StandardCharsets.ISO_8859_1)
                        .replace(version, "0".repeat(version.length()))
                        .getBytes(StandardCharsets.ISO_8859_1);
        new CatalogEditor(transactions, transaction, catalog, before)
                .put(Objects.requireNonNull(CatalogCodec.decode(table.key().bytes(), value, 0)));
        transactions.commit(transaction);
    }

    /// A new version of ICU fails this test. It blocks writes to collated indexes until they are
    /// rebuilt, so the release must say so, and the seed `icu_locales` needs the new versions.
    @Test
    void theSeed_hasTheVersionsOfTheLibrary() {
        assertThat(
                        ask(
                                "select count(*), count(*) filter (where collversion ="
                                    + " pg_collation_actual_version(oid)) from pg_collation where"
                                    + " collname ~ '^(und|en|de|sv|zh)-x-icu$|^fr_CA'"))
                .startsWith("8|8\n");
    }
}
