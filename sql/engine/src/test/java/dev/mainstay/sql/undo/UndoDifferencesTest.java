package dev.mainstay.sql.undo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// An undo names all that it does not restore, and lets no sequence repeat a value.
class UndoDifferencesTest {

    private final UndoSession db = new UndoSession();

    @AfterEach
    void close() {
        db.close();
    }

    @Test
    void anUndrop_namesAllThatCascadeHasTaken() {
        db.run(
                """
                create table t (k serial); create view v as table t; create view w as table v;
                create function f() returns int immutable return (select max(k) from t);
                create domain d as int constraint small check (value < f()); create domain whole as t;
                create table other (k int default nextval('t_k_seq') check (k < f()), r t[]);
                create policy p on other as restrictive using (k in (select k from t));
                create index i on other ((k + f())); create publication pub for table t
                """);
        db.run("drop table t cascade; drop publication pub; alter table other rename to o");
        assertThat(
                        db.notices("call ha.undrop_table('t')")
                                .replace(" does not come back", "")
                                .lines())
                .containsExactlyInAnyOrder(
                        "view public.v",
                        "view public.w",
                        "function public.f()",
                        "constraint small",
                        "type public.whole",
                        "default of column \"k\" of table public.o",
                        "column \"r\" of table public.o",
                        "constraint \"other_k_check\" of table public.o",
                        "policy \"p\" of table public.o",
                        "index \"i\" of table public.o",
                        "publication of table public.t in publication pub");
    }

    @Test
    void aRewind_namesChangedDefinitions_butNoRenames() {
        db.run(
                """
                create table t (k serial primary key, a int check (a > 0), b int unique);
                create policy p on t using (a > 0); create policy q on t using (b > 0);
                create index on t ((a + 1)); create statistics s on a, b from t;
                alter table t enable row level security
                """);
        var rewind = "call ha.rewind_table('u', " + db.now() + ")";
        db.run("alter table t rename a to c; alter table t rename to u; truncate u");
        assertThat(db.notices(rewind).lines().skip(1)).isEmpty();
        db.run(
                "alter policy q on u using (true); alter table u drop b, add z int, disable row"
                        + " level security");
        assertThat(db.notices(rewind).replace(" of table public.u", "").lines().skip(1))
                .containsExactlyInAnyOrder(
                        "column \"b\" does not come back",
                        "constraint \"t_b_key\" does not come back",
                        "statistics object public.s does not come back",
                        "policy \"q\" is not as it was",
                        "row level security is not as it was",
                        "column \"z\" did not exist at that time");
    }

    @Test
    void aSequenceThatWasSetBack_movesPastTheOldRows_howeverTheTableUsesIt() {
        for (var table :
                List.of(
                        "create table t (k int default nextval('s'))",
                        "create table t (k int default nextval('s'::text))",
                        "create domain d as int default nextval('s'); create table t (k d)",
                        "create function f() returns int return nextval('s'); create table t (k int"
                                + " default f())",
                        """
                        create function g() returns trigger language plpgsql as
                          $$ begin new.k = NEXTVAL('public.S'); return new; end $$;
                        create table t (k int); create trigger x before insert on t for each row execute function g()
                        """)) {
            db.run("create sequence s; " + table + "; insert into t default values");
            assertNoIdRepeats("truncate t; alter sequence s restart", "rewind_table('t'");
            assertNoIdRepeats("drop table t; alter sequence s restart", "undrop_table('t'");
            db.run("drop table t; drop sequence s cascade");
        }
    }

    @Test
    void theSequenceOfAParent_orANewSequence_movesPastTheOldRows() {
        db.run(
                """
                create table t (k int generated always as identity) partition by list (k);
                create table p partition of t default; insert into t default values
                """);
        assertNoIdRepeats("truncate t restart identity", "rewind_table('p'");
        assertNoIdRepeats("drop table p; truncate t restart identity", "undrop_table('p'");
        db.run("drop table t; create table t as select 1 as k");
        assertNoIdRepeats(
                "create sequence s; alter table t alter k set default nextval('s')",
                "rewind_table('t'");
        assertNoIdRepeats("drop table t; drop sequence s; create sequence s", "undrop_table('t'");
    }

    @Test
    void theProcedures_needExecute() {
        db.run("create role ann; revoke execute on all procedures in schema ha from public");
        assertThat(db.ask("set role ann; call ha.undrop_table('t')"))
                .startsWith("! 42501 permission denied for procedure");
    }

    private void assertNoIdRepeats(String mistake, String undo) {
        var point = db.now();
        db.run(mistake);
        db.run("call ha." + undo + ", " + point + "); insert into t default values");
        assertThat(db.run("select count(*) > 1, count(*) = count(distinct k) from t"))
                .as(mistake)
                .isEqualTo("t|t");
    }

    @Test
    void privilegesCollationsAndComments_areCompared() {
        db.run(
                """
                create role ann; create collation mine from "C";
                create table t (k serial constraint c check (k > 0), v text collate mine);
                create index i on t (k); grant all on t, t_k_seq to ann; grant select (v) on t to public;
                comment on column t.v is 'x'; comment on index i is 'x'; comment on constraint c on t is 'x'
                """);
        db.run("drop table t; alter role ann rename to bob; alter collation mine rename to ours");
        assertThat(db.notices("call ha.undrop_table('t')")).isEmpty();
        var rewind = "call ha.rewind_table('t', " + db.now() + ")";
        db.run(
                """
                revoke update on t, t_k_seq from bob; grant update (k) on t to public;
                alter table t alter v type text collate "C.utf8"; comment on column t.v is 'y';
                comment on index i is null; comment on constraint c on t is null
                """);
        assertThat(
                        db.notices(rewind)
                                .replaceAll("( of table public.t)? is not as it was|\"", "")
                                .lines()
                                .skip(1))
                .containsExactlyInAnyOrder(
                        "ACL",
                        "ACL of sequence public.t_k_seq",
                        "ACL of column k",
                        "collation of column v",
                        "comment of column v",
                        "comment of index i",
                        "comment of constraint c");
        db.run("alter table t owner to bob");
        assertThat(db.notices(rewind)).contains("owner of table public.t is not as it was");
    }
}
