package dev.mainstay.sql.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.script.Server;
import dev.mainstay.sql.txn.MemoryReplica;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Writes at random to two tables, of which one has an index, and asks both the same random
/// queries. A small heap limit makes sets of row keys and transactions spill. `-Dseed=2` gives
/// other cases.
class RandomIndexMethodsTest {

    /// A kind of index on the columns `v` and `n`. In its texts, `‹name›` is a random choice of
    /// that name, and `‹V›` is another value of `v`.
    ///
    /// @param conditions separated by semicolons
    record Kind(String type, String index, String value, String conditions) {
        @Override
        public String toString() {
            return type + " " + index;
        }
    }

    private static final Map<String, String> CHOICES =
            Map.ofEntries(
                    Map.entry("int", "0;1;2;3;5;8;15;16;17;40;255;256;300;70000;-1;-20"),
                    Map.entry("len", "0;1;1;2;3;15;16;17;300;5000"),
                    Map.entry(
                            "big",
                            "‹int›;‹int›;‹int›;4611686018427387904;-9223372036854770000;9223372036854770000"),
                    Map.entry(
                            "num",
                            "‹int›;‹int›.5;‹int›.00000000000000000001;1e-400;1e400;'NaN';'Infinity'"),
                    Map.entry(
                            "time",
                            "'2030-03-31'::timestamp + interval '‹int› min';'2030-03-31'::timestamp"
                                    + " + interval '‹len› hour';'infinity'::timestamp"),
                    Map.entry("ends", "'[)';'[]';'()';'(]'"),
                    Map.entry(
                            "word",
                            "a;ab;abc;cat;Cat;cart;dog;dogma;über;Über;x1;"
                                    + "long".repeat(30)
                                    + "a;"
                                    + "long".repeat(30)
                                    + "b"),
                    Map.entry("text", "‹word›;‹word› ‹word›;‹word›-‹word›‹word› ‹word›;"),
                    Map.entry("key", "a;b;c"),
                    Map.entry("x", "0;-0;1;1;-1;2.5;-7;inf;nan"),
                    Map.entry("label", "a;a;ab;a-;ü;" + "l".repeat(46) + ";" + "l".repeat(47)),
                    Map.entry("path", "‹label›;‹label›.‹label›;‹label›.‹path›;‹path›.a;a.a"),
                    Map.entry(
                            "lquery",
                            "‹path›;‹path›.*;‹label›|‹label›.*{1,2};‹label›.!a.*;‹label›.A@*.*;"
                                    + "‹label›.a{,1}.‹label›"),
                    Map.entry("scalar", "1;1.0;2;null;true;\"a\";\"b\";\"1\""),
                    Map.entry(
                            "json",
                            "‹scalar›;‹scalar›;{};[];[‹json›, ‹scalar›];{\"‹key›\":"
                                    + " ‹json›};{\"‹key›\": ‹scalar›, \"‹key›\": ‹json›}"),
                    Map.entry(
                            "step",
                            ".‹key›;.‹key›;.‹key›‹step›;[*]‹step›;[0];.*;.**‹step›; ?"
                                    + " (@‹test›);.type();.keyvalue().key"),
                    Map.entry(
                            "test",
                            " == ‹scalar›;‹step› == ‹scalar›;.‹key› != ‹scalar›;.‹key› == ‹scalar›"
                                    + " || @.‹key› > 1;.‹key› == 1 && !(@.‹key› == 2)"),
                    Map.entry("mode", ";;strict "),
                    Map.entry(
                            "query",
                            "‹word›;‹word›;‹word›:*;‹word›:A;!‹word›;(‹query› & ‹query›);(‹query› |"
                                    + " ‹word›);(‹word› <-> ‹query›)"),
                    Map.entry(
                            "regex",
                            "‹word›;^‹word›;‹word›$;(‹word›|‹word›)"
                                    + " ‹word›;‹word›.*‹word›;‹word›?;[cd]‹word›;(‹word›)+"),
                    Map.entry(
                            "inet",
                            "10.0.0.0/8;10.1.0.0/16;10.1.2.3;10.1.2.3/16;10.1.2.4;11.0.0.0/7;0.0.0.0/0;255.255.255.255;::/0;::1;fe80::1/64;fe80::2"),
                    Map.entry("element", "1;2;3;4;5;null"),
                    Map.entry("order", "<;<=;=;>=;>"),
                    Map.entry("rangeop", "&&;&&;@>;<@;=;<<;>>;&<;&>;-|-"));

    private static final String INT_RANGE =
            "int4range(‹int›, null);int4range(null, ‹int›);(select int4range(x, x + ‹len›, ‹ends›)"
                    + " from (values (‹int›)) r (x));(select int4range(x, x + ‹len›) from (values"
                    + " (‹int›)) r (x))";
    private static final String RANGES =
            "v ‹rangeop› ‹V›;‹V› ‹rangeop› v;v ‹rangeop› ‹V› and v ‹rangeop› ‹V›;v is null";
    private static final String COMPARISONS =
            "v ‹order› ‹V›;v between ‹V› and ‹V›;v = any (array[‹V›, ‹V›, null])";
    private static final String JSON =
            "v @> ‹V›;‹V› <@ v;v @? '‹mode›$‹step›';v @@ '‹mode›$‹step› == ‹scalar›';v @@"
                    + " 'exists($‹step›) || $.‹key› == ‹scalar›'";
    private static final String TRIGRAMS =
            "v like '%‹word›%';v ilike '‹word›_‹word›%';v ~ '‹regex›';v ~* '‹regex›';v % ‹V›;‹V› <%"
                    + " v;v %>> ‹V›;v = ‹V›";
    private static final String NETWORKS = "v << ‹V›;v <<= ‹V›;v >> ‹V›;v >>= ‹V›;v && ‹V›;v = ‹V›";
    private static final String CUBES =
            "'()';'‹x›';'‹x›,‹x›,‹x›';'(‹x›,‹x›),(‹x›,‹x›)';'(‹x›,‹x›,‹x›,1),(‹x›,‹x›,‹x›,0)'";
    private static final String PATHS =
            "'‹path›'::ltree;'‹path›'::ltree;'‹label›'::ltree;''::ltree";
    private static final String PATH_SEARCHES =
            "v <@ ‹V›;v @> ‹V›;‹V› @> v;v ‹order› ‹V›;v ~ '‹lquery›';v ? array['‹lquery›',"
                    + " '‹lquery›']::lquery[]";
    private static final String VECTOR = "'‹word›:1 ‹word›:2A ‹word›:3';'‹word› ‹word›';''";

    private static String range(String type, String bound) {
        return "(select %s(least(x, y), greatest(x, y), ‹ends›) from (values (%s, %2$s)) r (x, y));%1$s(%2$s, null)"
                .formatted(type, bound);
    }

    private static final List<Kind> KINDS =
            List.of(
                    new Kind(
                            "jsonb",
                            "gin (v)",
                            "'‹json›'",
                            JSON + ";v ? '‹key›';v ?| '{‹key›,‹key›,NULL}';v ?& '{‹key›,‹key›}'"),
                    new Kind(
                            "jsonb",
                            "gin (v jsonb_path_ops) where n > 0",
                            "'‹json›'",
                            (JSON + ";").replace(";", " and n > 1;") + "v @> ‹V› and n = 1"),
                    new Kind(
                            "int[]",
                            "gin (v, n)",
                            "'{}';'{‹element›}';'{‹element›,‹element›,‹element›}'",
                            "v @> ‹V›;v <@ ‹V›;v && ‹V› and n ‹order› 2;v = ‹V›;v && array(select"
                                    + " generate_series(3, 99))"),
                    new Kind(
                            "hstore",
                            "gin (v)",
                            "'';'‹key›=>‹element›';'‹key›=>‹element›, ‹key›=>‹word›'",
                            "v @> ‹V›;v ? '‹key›';v ?| '{‹key›,NULL}';v ?& '{‹key›,‹key›,NULL}'"),
                    new Kind(
                            "tsvector",
                            "gin (v)",
                            VECTOR,
                            "v @@ '‹query›'::tsquery;'‹query› & ‹word›:*'::tsquery @@ v"),
                    new Kind("cube", "gist (v)", CUBES, "v && ‹V›;v @> ‹V›;v <@ ‹V›;v = ‹V›"),
                    new Kind("cube", "btree (v)", CUBES, "v ‹order› ‹V›"),
                    new Kind("ltree", "gist (v)", PATHS, PATH_SEARCHES),
                    new Kind(
                            "ltree[]",
                            "gist (v)",
                            "'{}';'{‹path›}';'{‹path›,‹path›,‹path›}'",
                            "v <@ '‹path›'::ltree;v ~ '‹lquery›'::lquery;v ? '{‹path›.*,a}'"),
                    new Kind("tsvector", "gist (v)", VECTOR, "v @@ '‹query›'::tsquery"),
                    new Kind("tsquery", "gist (v)", "'‹query›'", "v @> ‹V›;v <@ ‹V›"),
                    new Kind("text", "gin (v gin_trgm_ops)", "'‹text›'", TRIGRAMS),
                    new Kind(
                            "varchar",
                            "gist (lower(v) gist_trgm_ops)",
                            "'‹text›'",
                            TRIGRAMS.replaceAll("\\bv\\b", "lower(v)")),
                    new Kind("int4range", "gist (v)", INT_RANGE, RANGES + ";v @> ‹int›"),
                    new Kind("int8range", "spgist (v)", range("int8range", "‹big›"), RANGES),
                    new Kind("numrange", "brin (v)", range("numrange", "(‹num›)::numeric"), RANGES),
                    new Kind(
                            "tsrange",
                            "gist (n, v)",
                            range("tsrange", "‹time›"),
                            RANGES
                                    + ";n = 1 and v ‹rangeop› ‹V›;n is null and v && ‹V›;n <> 1 and"
                                    + " v @> (‹time›)"),
                    new Kind(
                            "int4multirange",
                            "gist (v)",
                            "'{}';int4multirange(int4range(‹int›, 70001), int4range(-30, -25)) -"
                                    + " int4multirange(int4range(‹len›,"
                                    + " 5001));int4multirange(int4range(-20, ‹int›))",
                            RANGES
                                    + ";v @> ‹int›;v && int4range(-20, ‹int›);v -|- int4range(-20,"
                                    + " ‹int›)"),
                    new Kind("inet", "gist (v inet_ops)", "'‹inet›'", NETWORKS + ";v ‹order› ‹V›"),
                    new Kind("inet", "brin (v)", "'‹inet›'", NETWORKS),
                    new Kind("text", "hash (v)", "'‹text›'", "v = ‹V›;v in (‹V›, ‹V›)"),
                    new Kind("numeric", "hash (v)", "‹num›", "v = ‹V›;v = ‹int›.500"),
                    new Kind("text", "spgist (v)", "'‹text›'", COMPARISONS + ";v ^@ '‹word›'"),
                    new Kind("text", "gist (v)", "'‹text›'", COMPARISONS + ";v <> ‹V›"),
                    new Kind(
                            "int",
                            "brin (n, v)",
                            "‹int›",
                            COMPARISONS + ";v ‹order› (‹big›)::bigint"),
                    new Kind(
                            "timestamp",
                            "brin (v)",
                            "‹time›",
                            COMPARISONS
                                    + ";v ‹order› (‹time›)::timestamptz;v ‹order› (‹time›)::date"),
                    new Kind(
                            "text collate \"en-x-icu\"",
                            "brin (v)",
                            "'‹text›'",
                            COMPARISONS + ";v collate \"C\" > '‹word›'"));

    static List<Kind> kinds() {
        return KINDS;
    }

    private static final List<String> WRITES =
            List.of(
                    "insert into ‹T› values (‹K›, ‹element›, ‹V›) on conflict (k) do update set v ="
                            + " excluded.v",
                    "update ‹T› set v = ‹V› where k % 17 = ‹K› % 17",
                    "update ‹T› set n = ‹element› where ‹C›",
                    "update ‹T› set k = -k - ‹K› * 1000 where k = ‹K›",
                    "update ‹T› set v = null where k = ‹K›",
                    "delete from ‹T› where k % 7 = ‹element› and (‹C›)");

    private static final List<String> QUERIES =
            List.of(
                    "select k from ‹T› where ‹C› order by k",
                    "select k, v from ‹T› where (‹C›) and (‹C›) order by k desc",
                    "select k from ‹T› where (‹C›) or (‹C›) order by k limit 9");

    private static final Pattern NAME = Pattern.compile("‹(\\w+)›");

    private final Random random = new Random(Long.getLong("seed", 1));

    private String expand(String choices, Kind kind, int rows) {
        var all = choices.split(";", -1);
        return NAME.matcher(all[random.nextInt(all.length)])
                .replaceAll(name ->
                        Matcher.quoteReplacement(
                                switch (name.group(1)) {
                                    case "T" -> name.group();
                                    case "K" -> String.valueOf(random.nextInt(rows));
                                    case "V" ->
                                            "("
                                                    + expand(kind.value, kind, rows)
                                                    + ")::"
                                                    + kind.type.split(" ", -1)[0];
                                    case "C" -> expand(kind.conditions, kind, rows);
                                    default ->
                                            expand(
                                                    Objects.requireNonNull(
                                                            CHOICES.get(name.group(1))),
                                                    kind,
                                                    rows);
                                }));
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void index_changesNoAnswer(Kind kind) {
        compare(kind, 40, 12);
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("kinds")
    void index_changesNoAnswerInALongHistory(Kind kind) {
        compare(kind, 400, Integer.getInteger("steps", 100));
    }

    private void compare(Kind kind, int rows, int steps) {
        try (var server = new MemoryServer(new MemoryReplica().newTransactionManager(8_000));
                var session = server.connect()) {
            run(
                    session,
                    "create extension pg_trgm; create extension hstore; create extension btree_gin;"
                        + " create extension btree_gist; create extension ltree; create extension"
                        + " cube; set timezone = 'Europe/Berlin'; set enable_seqscan = off");
            both(session, "create table ‹T› (k int primary key, n int, v " + kind.type + ")");
            both(
                    session,
                    IntStream.range(0, rows)
                            .mapToObj(k -> expand("(" + k + ", ‹element›, ‹V›)", kind, rows))
                            .collect(Collectors.joining(", ", "insert into ‹T› values ", "")));
            run(
                    session,
                    "create index "
                            + (random.nextBoolean() ? "concurrently" : "")
                            + " tested on indexed using "
                            + kind.index);
            var past =
                    "‹T› for system_time as of '"
                            + run(session, "select ha.snapshot_lsn()")
                                    .lines()
                                    .findFirst()
                                    .orElseThrow()
                            + "'";
            int scans = 0;
            for (int step = 0; step < steps; step++) {
                run(session, random.nextBoolean() ? "begin" : "begin isolation level serializable");
                both(session, expand(WRITES.get(random.nextInt(WRITES.size())), kind, rows));
                var query = expand(QUERIES.get(random.nextInt(QUERIES.size())), kind, rows);
                both(session, query);
                both(session, query.replace("‹T›", past));
                var counted = expand("select count(*), sum(k) from ‹T› where ‹C›", kind, rows);
                both(session, counted);
                scans +=
                        run(session, "explain " + counted.replace("‹T›", "indexed"))
                                        .contains("tested")
                                ? 1
                                : 0;
                // The operand comes from the outer row of a nested loop.
                var join = expand(kind.conditions.replace("‹V›", "o.w"), kind, rows);
                both(
                        session,
                        "select count(*), sum(k) from (select v from plain order by k desc limit 3)"
                                + " o (w) join ‹T› on "
                                + join);
                run(session, random.nextInt(5) == 0 ? "rollback" : "commit");
            }
            assertThat(scans).as("queries that used the index").isGreaterThan(steps / 4);
        }
    }

    private static String run(Server.Connection session, String sql) {
        var answer = session.ask(sql);
        assertThat(answer).as(sql).doesNotContainPattern("(?m)^! ");
        return answer;
    }

    private static void both(Server.Connection session, String sql) {
        assertThat(run(session, sql.replace("‹T›", "indexed")))
                .as(sql)
                .isEqualTo(run(session, sql.replace("‹T›", "plain")));
    }
}
