package dev.mainstay.sql.undo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// `ha.undrop_table`, which PostgreSQL does not have.
class UndropTableTest {

    /// What `pg_catalog` says about the users' objects, without their oids.
    private static final List<String> DESCRIPTIONS =
            List.of(
                    """
                    oid::regclass, relkind, relpersistence, relowner::regrole, relacl, reloptions,
                    relreplident, relrowsecurity, relforcerowsecurity, obj_description(oid, 'pg_class'),
                    pg_get_expr(relpartbound, oid), pg_get_partkeydef(oid) from pg_class where oid >= 16384\
                    """,
                    """
                    attrelid::regclass, attname, format_type(atttypid, atttypmod), attnotnull, attndims,
                    attcollation, attidentity, attgenerated, attislocal, attacl, attstattarget, attstorage,
                    attoptions, pg_get_expr(adbin, adrelid), col_description(attrelid, attnum)
                    from pg_attribute left join pg_attrdef on (adrelid, adnum) = (attrelid, attnum)
                    where attrelid >= 16384 and attnum > 0 and not attisdropped\
                    """,
                    """
                    conrelid::regclass, pg_get_constraintdef(oid), conislocal,
                    -- The keys for referenced partitions are numbered in the order of their creation.
                    case when conparentid = 0 or contype <> 'f' then conname end,
                    obj_description(oid, 'pg_constraint') from pg_constraint where conrelid >= 16384\
                    """,
                    """
                    pg_get_indexdef(indexrelid), indisvalid, indisclustered, indisreplident
                    from pg_index where indrelid >= 16384\
                    """,
                    """
                    pg_get_triggerdef(oid), tgenabled, obj_description(oid, 'pg_trigger')
                    from pg_trigger where not tgisinternal\
                    """,
                    "inhrelid::regclass, inhparent::regclass, inhseqno from pg_inherits",
                    "* from pg_sequences",
                    "pg_get_statisticsobjdef(oid), stxowner, stxstattarget, obj_description(oid,"
                            + " 'pg_statistic_ext') from pg_statistic_ext",
                    "* from pg_policies",
                    "* from pg_publication_tables");

    private static final String NOTHING_TRIGGER =
            "create function nothing() returns trigger language plpgsql as 'begin return new;"
                    + " end';";

    private final UndoSession db = new UndoSession();

    @AfterEach
    void close() {
        db.close();
    }

    private List<String> describe() {
        var tables = "select oid::regclass from pg_class where relkind = 'r' and oid >= 16384";
        var rows = db.run(tables).lines().map(table -> db.rows("only " + table));
        var definitions = DESCRIPTIONS.stream().map(query -> db.run("select " + query));
        return Stream.concat(rows, definitions).flatMap(String::lines).sorted().toList();
    }

    private static List<String> withoutOids(List<String> lines) {
        return lines.stream().map(line -> line.replaceAll("\\d{5,}", "N")).toList();
    }

    private String undrop(String arguments) {
        return db.ask("call ha.undrop_table(" + arguments + ")");
    }

    private void assertComesBack(String tables) {
        var before = describe();
        db.run("drop table " + tables + " cascade");
        assertThat(db.notices("call ha.undrop_table('" + tables + "')"))
                .as(tables)
                .doesNotContain("come back", "as it was", "at that time");
        assertThat(describe()).as(tables).containsExactlyInAnyOrderElementsOf(before);
    }

    @Test
    void aTable_comesBackWithAllThatBelongedToIt() {
        db.run(
                NOTHING_TRIGGER
                        + """
                        create role owner; create role app; create role guest; create schema "S";
                        grant all on schema "S" to public; create type mood as enum ('sad');
                        create domain positive as int check (value > 0);
                        create table parent (k int primary key); insert into parent values (1);
                        create table "S"."T" (
                          k bigint generated always as identity (start 10 increment 5), dropped int,
                          s serial, "a b" varchar(5) collate "C" not null default 'x''', m mood[][],
                          d positive references parent on delete cascade deferrable, c bpchar, j json,
                          g bigint generated always as (k * 2) stored, r int4range, self bigint,
                          primary key (k) with (fillfactor = 70), unique (s) include (d),
                          foreign key (self) references "S"."T", exclude using gist (r with &&)
                        ) with (fillfactor = 80);
                        set search_path = "S", public; alter table "T" drop dropped, owner to owner;
                        insert into "T" (m, d, c, j) values ('{sad}', 1, 'abc', '{}'), (null, 1, '', '1');
                        update "T" set self = 15, c = repeat('large', 5000) where k = 10;
                        alter table "T" add constraint late check (k > 10) not valid, add check (s > 0),
                          alter c set storage external, alter s set statistics 7, cluster on "T_pkey",
                          alter s set (n_distinct = 5), enable row level security;
                        create unique index by_s on "T" (s desc); create index on "T" (lower(c)) where s > 1;
                        alter table "T" replica identity using index by_s;
                        create trigger quiet before update of s on "T" for each row when (new.s > 0)
                          execute function nothing('x'); alter table "T" disable trigger quiet;
                        create policy mine on "T" as restrictive for update to app, guest
                          using (d in (select k from parent)) with check (s > 0);
                        grant select, update (s) on "T" to app with grant option; grant insert on "T" to public;
                        revoke truncate on "T" from owner; grant usage on "T_s_seq" to app;
                        set role app; grant select, update (s) on "T" to guest; reset role;
                        comment on table "T" is 'it''s \\'; comment on column "T".s is 's';
                        comment on index by_s is 'i'; comment on constraint late on "T" is 'c';
                        comment on trigger quiet on "T" is 't'; comment on sequence "T_s_seq" is 'q';
                        create statistics pairs (mcv) on s, lower(c) from "T"; comment on statistics pairs is 'p';
                        alter statistics pairs set statistics 5; alter statistics pairs owner to app;
                        create publication listed for table "T" (k, s) where (s > 0);
                        create table child (t bigint references "T" on update cascade); insert into child values (10);
                        alter default privileges grant all on tables to guest; reset search_path\
                        """);
        assertComesBack("\"S\".\"T\"");
        assertThat(db.run("insert into \"S\".\"T\" default values returning k, s"))
                .startsWith("20|3");
    }

    @Test
    void partitions_comeBackWithTheirParent_orAlone() {
        db.run(
                NOTHING_TRIGGER
                        + """
                        create table parent (k int primary key); insert into parent values (1);
                        create table t (k serial primary key, p int references parent check (p > 0),
                          g int generated always as (p + 1) stored) partition by range (k);
                        create table low partition of t for values from (minvalue) to (3) partition by hash (k);
                        create table low0 partition of low for values with (modulus 1, remainder 0);
                        create unlogged table rest partition of t (p default 1, check (k > 2)) default;
                        create index on t (p); create index own on rest (g);
                        create trigger inherited after insert on t for each row execute function nothing();
                        alter table rest disable trigger inherited;
                        insert into t (p) select 1 from generate_series(1, 5);
                        create table child (t int references t); insert into child values (1), (5)\
                        """);
        assertComesBack("t");
        assertComesBack("low");
        assertComesBack("rest");
    }

    @Test
    void inheritanceChildren_andTablesThatReferToEachOther_comeBackTogether() {
        db.run(
                """
                create table a (k int primary key, v int not null default 1 check (v > 0), b int);
                create table b (k int primary key references a); alter table a add foreign key (b) references b;
                create table c (own text, v int default 2, check (v < 9)) inherits (a); create table empty ();
                create table d () inherits (c); alter table d alter v drop not null, alter v drop default;
                insert into a values (1); insert into b values (1); update a set b = 1;
                insert into c (k, own) values (2, 'c'); insert into d values (3); insert into empty default values\
                """);
        assertComesBack("b, a, empty");
        assertComesBack("c");
    }

    @Test
    void aTime_choosesAmongTablesOfOneName_andFindsOneInADroppedSchema() {
        db.run(
                """
                create schema s; create type s.mood as enum ('sad'); create table s.t (k serial, m s.mood);
                insert into s.t (m) values ('sad')\
                """);
        var point = db.now();
        db.run("insert into s.t default values");
        db.run("drop schema s cascade; create schema s; create table s.t (other int)");
        assertThat(undrop("'s.t'")).startsWith("! 55000");
        db.run("drop table s.t");
        assertThat(undrop("'s.t', " + point)).startsWith("! 42704");

        db.run("create type s.mood as enum ('glad', 'sad')");
        assertThat(undrop("'s.t', " + point)).isEqualTo("CALL");
        assertThat(db.run("table s.t")).isEqualTo("1|sad\n2|");
        db.run("call ha.rewind_table('s.t', " + point + ")");
        assertThat(db.run("table s.t")).isEqualTo("1|sad");
    }

    @Test
    void whatItUses_mayHaveBeenRenamed() {
        db.run(
                """
                create type mood as enum ('sad'); create table parent (k int primary key);
                insert into parent values (1); create table t (k int primary key references parent, m mood);
                insert into t values (1, 'sad'); create table child (t int references t)\
                """);
        db.run(
                """
                drop table t cascade; alter type mood rename to feeling; alter table parent rename k to id;
                alter table parent rename to up; create table parent (k int primary key);
                alter table child rename t to ref; alter table child rename to down\
                """);

        assertThat(undrop("'t'")).isEqualTo("CALL");
        assertThat(
                        db.run(
                                "select pg_get_constraintdef(oid) from pg_constraint where contype"
                                        + " = 'f' order by 1"))
                .isEqualTo("FOREIGN KEY (k) REFERENCES up(id)\nFOREIGN KEY (ref) REFERENCES t(k)");
    }

    @Test
    void expressions_keepTheirObjects_whoseNamesOthersHaveTaken() {
        var objects =
                NOTHING_TRIGGER
                        + """
                        create sequence sq; create table allowed (k int); create collation co from "C";
                        create function f(int) returns int immutable language sql as 'select $1 * %d';
                        """;
        db.run(
                objects.formatted(2)
                        + """
                        create type e as enum ('a', 'b'); create schema s;
                        create table s.g (id int default nextval('sq'), own serial, a int check (f(a) > 0),
                          b int generated always as (f(a)) stored, m e default 'a', ms e[] default '{a}',
                          t text) partition by list (m);
                        create table ga partition of s.g for values in ('a'); insert into s.g (a) values (1);
                        create index on s.g (f(a), t collate co) where m = 'a';
                        create policy p on s.g using (a in (select k from allowed));
                        create trigger x after insert on s.g for each row when (f(new.a) > 0)
                          execute function nothing()\
                        """);
        var renames =
                """
                alter function f rename to f_old; alter sequence sq rename to sq_old;
                alter table allowed rename k to id; alter table allowed rename to allowed_old;
                alter function nothing rename to nothing_old; alter collation co rename to co_old;
                alter type e rename value 'a' to 'c'; alter type e rename value 'b' to 'a';
                alter type e rename to e_old; create type e as enum ('a');
                """
                        + objects.formatted(3);
        db.run("begin; " + renames);
        var expected = describe();
        db.run("rollback; drop table s.g");
        db.run(renames);

        assertThat(db.notices("call ha.undrop_table('s.g')")).isEmpty();
        assertThat(withoutOids(describe())).containsExactlyElementsOf(withoutOids(expected));
        assertThat(db.run("insert into s.g (a) values (2) returning id, b, m, ms"))
                .startsWith("2|4|c|{c}");
    }

    @Test
    void aNewerOverload_orAReplacedFunction_changesNothingSilently() {
        db.run(
                """
                create function f(anyelement) returns int immutable language sql as 'select 1';
                create function g(int) returns int immutable language sql as 'select $1';
                create table t (a int check (f(a) > 0), b int generated always as (g(a)) stored);
                insert into t values (1), (2)\
                """);
        db.run("drop table t; create function f(int) returns int immutable return 2");
        assertThat(undrop("'t'")).startsWith("! 55000 constraint t_a_check");

        db.run("drop function f(int)");
        db.run("create or replace function g(int) returns int immutable return 3 - $1");
        assertThat(undrop("'t'")).startsWith("! 55000 generated column \"b\"");
        assertThat(undrop("'t', skip_errors => true")).isEqualTo("CALL");
        assertThat(db.run("table t")).isEqualTo("1|2\n2|1");
    }

    @Test
    void aPolicy_whoseColumnInAnotherTableIsGone_failsTheCall() {
        db.run(
                """
                create table allowed (k int, other int); create table t (a int);
                create policy p on t using (a in (select k from allowed))\
                """);
        db.run("drop table t; alter table allowed drop k");
        assertThat(undrop("'t'")).startsWith("! 55000 table \"t\" uses column \"k\"");
    }

    @Test
    void anInheritanceChild_keepsTheOrderOfItsColumns() {
        db.run(
                """
                create table p (a int, g int generated always as (a + 1) stored);
                create table c (z int, y int generated always as (z + 1) stored) inherits (p);
                alter table p add late int not null default 7; create table d (own int) inherits (c);
                insert into c (a, z, late) values (1, 3, 5)\
                """);
        assertComesBack("c");
        assertComesBack("p");

        db.run("drop table d, c; alter table p rename late to later");
        assertThat(undrop("'c'")).startsWith("! 55000 column \"late\"");
        db.run("alter table p drop later, add added int default 6");
        assertThat(undrop("'c'")).isEqualTo("CALL");
        assertThat(db.run("table c")).isEqualTo("1|2|3|4|5|6");
    }

    @Test
    void anIndexThatSomePartitionsLack_comesBackUnfinished() {
        db.run(
                """
                create table t (k int) partition by list (k); create table a partition of t for values in (1);
                create table b partition of t default; create index whole on only t (k);
                create index part on a (k); alter index whole attach partition part\
                """);
        assertComesBack("t");

        db.run("insert into t values (1), (1)");
        assertThat(db.ask("create unique index concurrently failed on a (k)")).contains("! 23505");
        db.run("drop table t");
        assertThat(db.notices("call ha.undrop_table('t')"))
                .isEqualTo("invalid index \"failed\" of table public.a does not come back");
    }

    @Test
    void whatHasChangedTheRowsThatSubscribersKept_failsTheCall() {
        db.run(
                """
                create publication everything for all tables with (publish_via_partition_root);
                create table up (k int primary key); create table other (k int)\
                """);
        db.createSlot();
        var changes =
                List.of(
                        "truncate t",
                        "truncate up cascade",
                        "create table q partition of t default; commit; drop table q",
                        "create table q partition of t for values in (1); insert into up values"
                                + " (1); insert into t values (1); drop table q; delete from up",
                        "create table q partition of t default; commit",
                        "alter table t rename to q; create table t (k int); truncate t; drop table"
                                + " t; alter table q rename to t",
                        "create table p (k int); insert into p values (1); drop table p",
                        "create table p (k int); commit; alter table p rename to q");
        for (var change : changes) {
            db.run(
                    """
                    drop table if exists t, q; create table t (k int) partition by list (k);
                    create table p partition of t (foreign key (k) references up) for values in (1)\
                    """);
            db.run("drop table p");
            db.run("truncate other cascade; truncate up");
            assertThat(undrop("'p'")).as(change).isEqualTo("CALL");
            var call = "call ha.undrop_table('p', " + db.now() + ")";
            db.run("drop table p");
            assertThat(db.ask(change + "; " + call)).as(change).contains("! 55000 subscribers");
            if (!change.contains("commit")) {
                db.run(change);
                assertThat(db.ask(call)).as(change).startsWith("! 55000 subscribers");
            }
        }
    }

    @Test
    void aNamesake_inASchemaThatIsGoneAgain_failsTheCall() {
        db.run("create publication everything for all tables; create schema s; create schema x");
        db.createSlot();
        var namesake = "create table s.t (k int); insert into s.t values (1)";
        var changes =
                List.of(
                        "drop schema s; create schema s; %s; drop schema s cascade; create schema"
                                + " s",
                        "drop schema s; create schema s; commit; %s; commit; drop schema s cascade;"
                                + " create schema s",
                        "alter schema s rename to y; alter schema x rename to s; %s; alter schema s"
                                + " rename to x; alter schema y rename to s");
        for (var change : changes) {
            db.run("create table s.t (k int)");
            var call = "call ha.undrop_table('s.t', " + db.now() + ")";
            db.run("drop table s.t");
            db.run("create table t (k int); insert into t values (1); drop table t");
            assertThat(db.run("begin; " + call + "; rollback")).as(change).contains("CALL");
            db.run(change.formatted(namesake));
            assertThat(db.ask(call)).as(change).startsWith("! 55000 subscribers");
        }
    }

    @Test
    void aChange_thatWasMadeUnderAFormerName_andCommitsAfterTheDrop_failsTheCall() {
        db.run(
                """
                create publication everything for all tables; create schema s; create schema x;
                create table s.t (k int); create table x.t (k int)\
                """);
        db.createSlot();
        try (var writer = db.server.connect()) {
            writer.ask("begin; insert into s.t values (1)");
            db.run("alter schema s rename to y; alter schema x rename to s");
            db.run("drop table s.t");
            writer.ask("commit");
        }
        assertThat(db.decode()).isEqualTo("table s.t: INSERT: k[integer]:1");
        assertThat(undrop("'s.t'")).startsWith("! 55000 subscribers");
    }

    @Test
    void aChange_underAFormerName_failsTheCall_alsoInTheCallersTransaction() {
        db.run(
                """
                create publication everything for all tables; create schema s; create schema x;
                create table s.t (k int); create table x.t (k int)\
                """);
        db.createSlot();
        db.run("begin; insert into s.t values (1)");
        try (var other = db.server.connect()) {
            other.ask("alter schema s rename to y; alter schema x rename to s");
            other.ask("drop table s.t");
        }
        assertThat(undrop("'s.t'")).startsWith("! 55000 subscribers");
    }

    @Test
    void aFormerName_underWhichNothingCommitsAfterTheDrop_isNoObstacle() {
        db.run(
                """
                create publication everything for all tables; create schema s; create schema x;
                create table s.t (k int); create table x.t (k int)\
                """);
        db.createSlot();
        db.run("alter schema s rename to y; alter schema x rename to s");
        db.run("drop table s.t");
        db.run("insert into y.t values (1)");
        assertThat(undrop("'s.t'")).isEqualTo("CALL");
    }

    @Test
    void aNameInUse_isReportedWithoutAnInternalStatement() {
        db.run("create table t (k int primary key)");
        var call = "'t', " + db.now();
        db.run("drop table t; create table t (k int primary key)");
        var refusal = "! 42P07 cannot bring back table \"t\", because relation ";

        assertThat(undrop(call)).isEqualTo(refusal + "\"t\" already exists");
        db.run("alter table t rename to newer");
        assertThat(undrop(call)).isEqualTo(refusal + "\"t_pkey\" already exists");
        db.run(
                """
                do $$ declare context text; begin call ha.undrop_table(%s);
                exception when duplicate_table then get stacked diagnostics context = pg_exception_context;
                  assert context !~ 'ALTER TABLE', context; end $$\
                """
                        .formatted(call));
        db.run("alter index t_pkey rename to newer_pkey");
        assertThat(undrop(call)).isEqualTo("CALL");
    }

    @Test
    void aPartition_comesBackBesideNewOnes_unlessOneHadItsKeysForAWhile() {
        db.run(
                """
                create publication everything for all tables with (publish_via_partition_root);
                create table t (k int) partition by list (k);
                create table p partition of t for values in (1);
                create table q partition of t for values in (2)\
                """);
        db.createSlot();
        db.run("drop table p");
        db.run("create table r partition of t for values in (3); insert into t values (2), (3)");
        assertThat(db.run("begin; call ha.undrop_table('p'); rollback")).contains("CALL");
        var move =
                "alter table t detach partition q; alter table t attach partition q for values in ";
        db.run(move + "(1, 2); insert into t values (1); truncate q; " + move + "(2)");
        assertThat(undrop("'p'")).startsWith("! 55000 subscribers");
    }

    @Test
    void forcedRowSecurity_needsARoleThatBypassesIt() {
        db.run(
                """
                create role owner; grant all on schema public to owner; create table t (k int);
                insert into t values (1);
                alter table t owner to owner, enable row level security, force row level security\
                """);
        db.run("drop table t; set role owner");
        assertThat(undrop("'t'")).startsWith("! 42501").contains("FORCE ROW LEVEL SECURITY");
        db.run("reset role; alter role owner bypassrls; set role owner");
        assertThat(db.run("call ha.undrop_table('t'); table t")).isEqualTo("CALL\n1");
    }

    @Test
    void aPartThatCannotComeBack_failsTheCall_unlessItIsSkipped() {
        db.run(
                NOTHING_TRIGGER
                        + """
                        create table t (k int primary key); insert into t values (1);
                        create trigger x after insert on t execute function nothing();
                        create table child (t int references t)\
                        """);
        db.run("drop table t cascade; insert into child values (2); drop function nothing");

        assertThat(undrop("'t'")).startsWith("! 23503");
        assertThat(db.ask("table t")).startsWith("! 42P01");
        assertThat(undrop("'t', skip_errors => true")).isEqualTo("CALL");
        assertThat(db.run("table t")).isEqualTo("1");
    }

    @Test
    void subscribers_whoKeptTheRows_doNotGetThemAgain() {
        db.run("create table t (k int); insert into t values (1); create table other (k int)");
        db.run("create publication everything for all tables");
        db.createSlot();
        db.run("insert into other values (1); drop table t");
        db.decode();

        db.run("call ha.undrop_table('t'); insert into t values (2)");
        assertThat(db.decode()).isEqualTo("table public.t: INSERT: k[integer]:2");

        db.run("truncate t; drop table t");
        assertThat(undrop("'t'")).startsWith("! 55000 subscribers");
        assertThat(undrop("'t', skip_errors => true")).isEqualTo("CALL");
        assertThat(db.run("table t")).isEqualTo("1\n2");
    }

    @Test
    void maintainAndTheIdentityOfPartitions_comeBack_underAnyRules() {
        db.run(
                """
                create role app; create role job; set ha.ddl_rules = 17;
                create table t (k int generated always as identity) partition by list (k);
                create table part partition of t default; grant all on t, part to app with grant option;
                reset ha.ddl_rules; revoke delete on t from app; grant maintain on t to job; grant history on t, part to app, job;
                revoke maintain on t from postgres; revoke grant option for select on part from app\
                """);
        var acls = "select relacl from pg_class where relname in ('t', 'part') order by relname";
        var both = acls + "; set ha.postgres_version = 18; " + acls + "; reset ha.postgres_version";
        var before = db.run(both);
        db.run("drop table t");
        assertThat(undrop("'t'")).isEqualTo("CALL");
        assertThat(db.run(both)).isEqualTo(before);
        for (var role : List.of("app", "job")) {
            assertThat(db.run("select has_table_privilege('%s', 't', 'history')".formatted(role)))
                    .isEqualTo("t");
        }
        assertThat(db.ask("insert into part values (1)")).startsWith("! 428C9");
        assertThat(db.run("select current_setting('ha.ddl_rules')")).isEqualTo("15");
    }

    @Test
    void onlyTheLastOwner_mayCallIt_andOnlyForATableThatWasDropped() {
        db.run(
                """
                create role owner; create role app; create role gone; grant all on schema public to public;
                create table t (k serial); insert into t default values; alter table t owner to owner;
                grant all on t to app, gone; create policy p on t to gone using (true);
                create table renamed (); create view v as select\
                """);
        assertThat(db.ask("drop table t; call ha.undrop_table('t')")).contains("! 55000");
        db.run("drop table t; drop role gone; alter table renamed rename to kept; drop view v");

        assertThat(undrop("'never'")).startsWith("! 42P01");
        assertThat(undrop("'renamed'")).startsWith("! 55000");
        assertThat(undrop("'v'")).startsWith("! 42809");
        assertThat(db.ask("set role app; call ha.undrop_table('t')")).startsWith("! 42501");
        assertThat(db.run("set role owner; call ha.undrop_table('t'); table t; reset role"))
                .isEqualTo("CALL\n1");
        assertThat(db.run("select relacl from pg_class where relname = 't'"))
                .isEqualTo("{owner=arwdDxt/owner,app=arwdDxt/owner}");

        db.run("drop table t");
        db.run("select ha.erase_history()");
        assertThat(undrop("'t'"))
                .startsWith("! 72000 cannot bring back table \"t\", because the history begins at");
    }
}
