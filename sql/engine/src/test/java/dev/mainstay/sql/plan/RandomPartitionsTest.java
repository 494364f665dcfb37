package dev.mainstay.sql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.script.Server;
import dev.mainstay.sql.txn.MemoryReplica;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Builds a random tree of partitions, or of inheritance children, beside a plain table, and gives
/// both the same random writes and queries. `-Dseed=2` gives other cases.
class RandomPartitionsTest {
    private static final Pattern CHOICE = Pattern.compile("‹([a-z]+)›");

    private static final List<String> COLUMNS =
            List.of("k int not null", "a int", "b text", "d date", "f bool");

    /// In these texts `‹name›` is a random choice of that name, and `‹T›` is the table.
    private static final Map<String, String> CHOICES =
            Map.ofEntries(
                    Map.entry("int", "-1;0;1;2;3;4;5;6;7;9;null::int"),
                    Map.entry(
                            "number",
                            "‹int›;‹int›;‹int›::int8;3000000000;2.5;(select ‹int›);$1;$1 + 1"),
                    Map.entry("text", "'a';'b';'bb';'c';'d';null::text"),
                    Map.entry("date", "date '2030-03-30' + ‹int›"),
                    Map.entry("time", "‹date›;‹date› + time '12:00';(‹date›)::timestamptz"),
                    Map.entry("bool", "true;false;null::bool"),
                    Map.entry("op", "=;=;<;<=;>;>=;<>"),
                    Map.entry(
                            "test",
                            "a ‹op› ‹number›;‹number› ‹op› a;abs(a) ‹op› ‹number›;b ‹op› ‹text›;d"
                                + " ‹op› ‹time›;a in (‹number›, ‹int›);b = any (array[‹text›,"
                                + " ‹text›]);a is null;b is not null;a = ‹int› and b ‹op› ‹text›;a"
                                + " between ‹int› and ‹number›;f;not f;f is not true;k = ‹int›;t is"
                                + " not null"),
                    Map.entry(
                            "where",
                            "‹test›;‹test›;‹test› and ‹test›;(‹test› or ‹test›);(‹where›) and"
                                    + " ‹test›;not (‹test›)"),
                    Map.entry(
                            "order", "a;a desc;a, b;a desc, b desc;b;d desc;abs(a);a nulls first"),
                    Map.entry(
                            "join",
                            "t.a = o.x;t.a < o.x;t.k = o.x;t.a = o.x and t.b = o.y;t.a = o.x or t.b"
                                    + " = o.y"),
                    Map.entry(
                            "query",
                            "select t from ‹T› t where ‹where› order by k;select k, a, b from ‹T› t"
                                + " where ‹where› order by ‹order›, k limit 7;select a from ‹T› t"
                                + " order by a desc limit 9;select min(a), max(d), count(*) from"
                                + " ‹T› t where ‹where›;select a, count(*) from ‹T› t where ‹where›"
                                + " group by a order by a;select o.x, count(t.k), sum(t.k) from"
                                + " other o left join ‹T› t on (‹join›) and ‹where› group by 1"
                                + " order by 1;select x, (select max(k) from ‹T› t where ‹join›)"
                                + " from other o order by 1, 2;select x, s.* from other o left join"
                                + " (select k, coalesce(a, 0) c, t from ‹T› t where ‹where›) s on c"
                                + " = x order by 1, 2;select k from ‹T› t where ‹where› order by k"
                                + " for update"),
                    Map.entry(
                            "write",
                            "update ‹T› t set a = ‹int›, f = not f where ‹where› returning t;update"
                                    + " ‹T› t set b = ‹text›, d = d + 1 where ‹where› returning"
                                    + " t;delete from ‹T› t where k % 5 = ‹int› and ‹where›"
                                    + " returning t"));

    private final Random random = new Random(Long.getLong("seed", 1));
    private int tables;

    @Test
    void partitions_changeNoAnswer() {
        compare(6, 25);
    }

    @Tag("long")
    @Test
    void partitions_changeNoAnswerInManyTrees() {
        compare(Integer.getInteger("trees", 60), 100);
    }

    @Test
    void pointQuery_readsOneOfManyPartitions() {
        try (var server = new MemoryServer(new MemoryReplica().newTransactionManager(8_000));
                var session = server.connect()) {
            run(session, "create table p (k int primary key) partition by range (k)");
            for (int i = 0; i < 20; i++) {
                run(
                        session,
                        "create table p%d partition of p for values from (%d) to (%d)"
                                .formatted(i, 10 * i, 10 * i + 10));
            }
            run(
                    session,
                    "insert into p select generate_series(0, 199); set plan_cache_mode ="
                            + " force_generic_plan");
            run(session, "prepare point (int) as update p set k = k where k = $1");
            for (var sql :
                    List.of(
                            "select * from p where k = 55",
                            "execute point (55)",
                            "select * from p where k = (select 55)",
                            "select * from (values (55), (56)) v (x) join p on k = x",
                            "select * from p order by k desc limit 3",
                            "select max(k) from p")) {

                var plan = run(session, "explain analyze " + sql);
                assertThat(
                                plan.lines()
                                        .filter(line ->
                                                line.contains(" on p")
                                                        && line.contains("Scan")
                                                        && !line.contains("never executed")))
                        .as(plan)
                        .hasSize(1);
            }
        }
    }

    private void compare(int trees, int steps) {
        try (var server = new MemoryServer(new MemoryReplica().newTransactionManager(8_000));
                var session = server.connect()) {
            run(
                    session,
                    "set timezone = 'Europe/Berlin'; set plan_cache_mode = force_generic_plan");
            run(
                    session,
                    "create table other (x int, y text); insert into other values (1, 'a'), (5,"
                            + " 'c'), (null, 'b'); analyze other");
            for (int tree = 0; tree < trees; tree++) {
                create(session, tree % 6 == 5);
                for (int step = 0; step < steps; step++) {
                    var sql =
                            step % 5 == 4
                                    ? "with w as (‹write›) select * from w order by (t).k"
                                    : "‹query›";
                    both(session, expand(sql), expand("‹int›"));
                }
                run(session, "drop table plain, split cascade");
            }
        }
    }

    private void create(Server.Connection session, boolean isInheritance) {
        run(session, "create table plain (%s)".formatted(String.join(", ", COLUMNS)));
        for (int k = 0; k < 60; k++) {
            run(
                    session,
                    expand("insert into plain values (" + k + ", ‹int›, ‹text›, ‹date›, ‹bool›)"));
        }
        if (isInheritance) {
            run(session, "create table split (like plain)");
            for (int i = 0; i < 3; i++) {
                var child = createTable(session, "");
                run(
                        session,
                        "alter table %s inherit split, add check (k >= %d and k < %d)"
                                .formatted(child, 20 * i, 20 * i + 20));
                run(
                        session,
                        "insert into %s (k, a, b, d, f) select * from plain where k / 20 = %d"
                                .formatted(child, i));
            }
        } else {
            var scheme = scheme();
            run(session, "create table split (like plain) partition by " + scheme.getFirst());
            attach(session, "split", scheme, true);
            run(session, expand("create index on split (‹order›)"));
            run(session, "insert into split table plain");
        }
        run(session, random.nextBoolean() ? "analyze" : "select");
    }

    /// Returns a partition key, followed by bounds that together take every row.
    private List<String> scheme() {
        var schemes =
                List.of(
                        "range (a);from (minvalue) to (1);from (1) to (4);from (6) to (7);",
                        "range (k);from (minvalue) to (3);from (3) to (30);from (30) to (maxvalue)",
                        "range (coalesce(a, 0));from (minvalue) to (3);from (3) to (maxvalue)",
                        "range (a, b);from (0, 'b') to (2, 'b');from (2, 'b') to (2, maxvalue);from"
                                + " (3, minvalue) to (6, 'c');",
                        "range (d);from ('2030-03-30') to ('2030-03-31');from ('2030-03-31') to"
                                + " ('2030-04-04');",
                        "list (a);in (1, 5);in (null, 2);in (3);",
                        "list (abs(a));in (1);in (0, 4);",
                        "list (b);in ('a', 'c');in ('bb');",
                        "list (f);in (true);in (false);in (null)",
                        "hash (a);with (modulus 2, remainder 0);with (modulus 4, remainder 1);with"
                                + " (modulus 4, remainder 3)",
                        "hash (a, b);with (modulus 2, remainder 0);with (modulus 2, remainder 1)");
        return List.of(schemes.get(random.nextInt(schemes.size())).split(";", -1));
    }

    private void attach(
            Server.Connection session, String parent, List<String> scheme, boolean mayNest) {
        var bounds = new ArrayList<>(scheme.subList(1, scheme.size()));
        Collections.shuffle(bounds, random);
        for (var bound : bounds) {
            var below = mayNest && random.nextInt(3) == 0 ? scheme() : null;
            var child =
                    createTable(session, below == null ? "" : "partition by " + below.getFirst());
            if (below != null) {
                attach(session, child, below, false);
            }
            run(
                    session,
                    "alter table %s attach partition %s %s"
                            .formatted(
                                    parent,
                                    child,
                                    bound.isEmpty() ? "default" : "for values " + bound));
        }
    }

    /// Creates a table whose columns may be in another order, behind a dropped one.
    private String createTable(Server.Connection session, String partitioning) {
        var name = "part" + tables++;
        var columns = new ArrayList<>(COLUMNS);
        if (random.nextBoolean()) {
            columns.add("gone int");
            Collections.shuffle(columns, random);
        }
        run(
                session,
                "create table %s (%s) %s; alter table %1$s drop if exists gone"
                        .formatted(name, String.join(", ", columns), partitioning));
        if (partitioning.isEmpty() && random.nextBoolean()) {
            run(session, "alter table " + name + " add primary key (k)");
        }
        if (random.nextBoolean()) {
            run(session, expand("create index on " + name + " (‹order›)"));
        }
        return name;
    }

    private String expand(String text) {
        return CHOICE.matcher(text)
                .replaceAll(match -> {
                    var choices =
                            Objects.requireNonNull(CHOICES.get(match.group(1))).split(";", -1);
                    return Matcher.quoteReplacement(
                            expand(choices[random.nextInt(choices.length)]));
                });
    }

    private static String run(Server.Connection session, String sql) {
        var answer = session.ask(sql);
        assertThat(answer).as(sql).doesNotContainPattern("(?m)^! ");
        return answer;
    }

    private static void both(Server.Connection session, String sql, String argument) {
        var call = "prepare q (int) as " + sql + "; execute q (" + argument + "); deallocate q";
        assertThat(run(session, call.replace("‹T›", "split")))
                .as(call)
                .isEqualTo(run(session, call.replace("‹T›", "plain")));
    }
}
