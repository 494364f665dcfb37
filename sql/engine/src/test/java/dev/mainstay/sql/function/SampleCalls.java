package dev.mainstay.sql.function;

import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.seed.Seed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// Writes calls of a built-in function: with usual arguments, with empty or negative ones, and with
/// nulls.
final class SampleCalls {

    /// Each line has type names, a usual value and an odd one.
    private static final String SAMPLES =
            """
            int2 int4 int8 numeric money|2|-1
            float4 float8|0.001|-1
            oid xid xid8 cid|1259|0
            bool|true|false
            text varchar bpchar name cstring citext char unknown|a|
            bytea|\\x6162|
            bit varbit|101|
            date timestamp timestamptz|2020-03-04 05:06|-infinity
            time timetz|05:06|24:00
            interval|1 ms|-infinity
            uuid|a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11|00000000-0000-0000-0000-000000000000
            json jsonb|{"a": [1]}|[]
            jsonpath|$.a|strict $[0] > 1
            inet cidr|10.0.0.0/8|::/0
            macaddr macaddr8|08:00:2b:01:02:03|00:00:00:00:00:00
            tid|(0,1)|(0,0)
            pg_lsn|0/1|0/0
            pg_snapshot txid_snapshot|10:20:15|1:1:
            aclitem|postgres=r/postgres|=/postgres
            _aclitem|{postgres=r/postgres}|{}
            oidvector int2vector|23 25|
            regclass|sample|0
            regtype|int4|0
            regconfig regdictionary|simple|0
            regproc regprocedure regoper regoperator regrole regnamespace regcollation|10|0
            tsvector tsquery ltree|a|
            lquery ltxtquery|a|b
            cube|(1,2),(3,4)|()
            hstore|a=>1|
            vector halfvec|[1,2]|[0]
            sparsevec|{1:1}/2|{}/1
            int4range int8range numrange|[1,3)|empty
            daterange tsrange tstzrange|[2020-01-01,)|empty
            int4multirange int8multirange nummultirange|{[1,3)}|{}
            datemultirange tsmultirange tstzmultirange|{[2020-01-01,)}|{}
            mood|ok|sad
            sample|(1,a)|(,)
            _float8|{1,2,3}|{}
            _int8 _int4 _int2 _float4 _numeric _oid _text _name _cstring _char _ltree _lquery|{1,2}|{}
            _interval|{1 s,2 s}|{}
            """;

    private static final Map<String, List<String>> VALUES = values();

    /// The types that stand for polymorphic ones.
    private static final Map<String, String> CONCRETE =
            Map.of(
                    "any(compatible)?array", "_int4",
                    "any(compatible)?range", "int4range",
                    "any(compatible)?multirange", "int4multirange",
                    "any(element|compatible|(compatible)?nonarray)?", "int4",
                    "anyenum", "mood",
                    "record", "sample",
                    "_record", "_sample");

    private static final Set<String> ORDERED_SETS =
            Set.of(
                    "mode",
                    "percentile_cont",
                    "percentile_disc",
                    "rank",
                    "dense_rank",
                    "percent_rank",
                    "cume_dist");

    private static final Map<Integer, String> SCHEMAS =
            Map.of(11, "pg_catalog", 2200, "public", 13300, "ha");

    private SampleCalls() {}

    /// Returns the SQL that installs all extensions, and creates the objects that samples name.
    static String setup() {
        return Seed.of("pg_available_extensions").rows().stream()
                        .map(row -> "create extension if not exists \"" + row.text("name") + "\";")
                        .collect(Collectors.joining())
                + "create type mood as enum ('sad', 'ok');"
                + "create table sample (k int primary key, v text);"
                + "set statement_timeout = '20s'";
    }

    /// @param typeNames the names of the built-in types by their oids
    static List<String> of(Procedure function, Map<Integer, String> typeNames) {
        var types =
                function.argumentTypes().stream()
                        .map(oid -> concrete(typeNames.getOrDefault(oid, "")))
                        .toList();
        var calls = new ArrayList<String>();
        calls.add(call(function, types, type -> literal(type, 0)));
        calls.add(call(function, types, type -> literal(type, 1)));
        if (!function.isStrict()) {
            calls.add(call(function, types, _ -> "null"));
        }
        return calls.stream().distinct().toList();
    }

    private static String concrete(String type) {
        return CONCRETE.entrySet().stream()
                .filter(entry -> type.matches(entry.getKey()))
                .map(Map.Entry::getValue)
                .findAny()
                .orElse(type);
    }

    /// A type that has no input, such as `pg_node_tree`, gets a null.
    private static String literal(String type, int variant) {
        var values = VALUES.get(type);
        return values == null ? "null" : "'" + values.get(variant) + "'";
    }

    private static String call(
            Procedure function, List<String> types, UnaryOperator<String> value) {
        var arguments = new ArrayList<String>();
        types.forEach(type -> arguments.add(value.apply(type) + "::\"" + type + '"'));
        if (function.variadic() != 0 && types.getLast().startsWith("_")) {
            arguments.add("variadic " + arguments.removeLast());
        }
        var clause = function.kind() == RoutineKind.WINDOW ? " over ()" : "";
        if (function.kind() == RoutineKind.AGGREGATE && ORDERED_SETS.contains(function.name())) {
            var key = function.variadic() == 0 ? arguments.removeLast() : arguments.getLast();
            clause = " within group (order by " + key + ")";
        }
        boolean needsColumns = function.name().matches("jsonb?_to_record(set)?");
        clause += needsColumns ? " as (a int[])" : "";
        boolean isStar = arguments.isEmpty() && function.kind() == RoutineKind.AGGREGATE;
        return "select %s%s.\"%s\"(%s)%s limit 2"
                .formatted(
                        needsColumns ? "* from " : "",
                        SCHEMAS.getOrDefault(function.namespace(), "information_schema"),
                        function.name(),
                        isStar ? "*" : String.join(", ", arguments),
                        clause);
    }

    private static Map<String, List<String>> values() {
        var values = new HashMap<String, List<String>>();
        for (var line : SAMPLES.lines().toList()) {
            var parts = List.of(line.split("\\|", -1));
            for (var type : parts.getFirst().split(" ", -1)) {
                values.put(type, parts.subList(1, 3));
            }
        }
        return values;
    }
}
