package dev.mainstay.jepsen.queries;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// The types of generated columns and expressions. Their values are in `grammar.txt`.
enum SqlType {
    INT2("int2", "number"),
    INT4("int4", "number", "quantity"),
    INT8("int8", "number"),
    NUMERIC("numeric", "number", "numeric(8,2)", "numeric(5,0)", "numeric(20,10)", "price"),
    FLOAT4("float4", "number"),
    FLOAT8("float8", "number"),
    TEXT("text", "string", "label"),
    VARCHAR("varchar", "string", "varchar(3)", "varchar(40)"),
    BPCHAR("bpchar", "string", "char(1)", "char(3)", "char(6)"),
    BOOL("bool", "bool"),
    DATE("date", "moment"),
    TIMESTAMP("timestamp", "moment", "timestamp(0)"),
    TIMESTAMPTZ("timestamptz", "moment", "timestamptz(3)"),
    TIME("time", "duration", "time(0)"),
    INTERVAL("interval", "duration", "interval(0)", "interval day to minute"),
    TIMETZ("timetz", "timetz"),
    UUID("uuid", "uuid"),
    BYTEA("bytea", "bytea"),
    JSONB("jsonb", "jsonb"),
    INTS("int4[]", "ints", "list"),
    TEXTS("text[]", "texts"),
    FLOATS("float8[]", "floats"),
    MOOD("mood", "mood"),
    INT4RANGE("int4range", "int4range"),
    NUMRANGE("numrange", "numrange"),
    DATERANGE("daterange", "daterange"),
    TSTZRANGE("tstzrange", "tstzrange"),
    INET("inet", "address"),
    CIDR("cidr", "address"),
    MACADDR("macaddr", "macaddr"),
    VARBIT("varbit", "varbit"),
    MULTIRANGE("int4multirange", "multirange"),
    PAIR("pair", "pair");

    static final List<SqlType> ALL = List.of(values());

    /// Creates the enum, the composite type and the domains that declarations name.
    static final List<String> DEFINITIONS =
            List.of(
                    "create type mood as enum ('sad', 'ok', 'happy')",
                    "alter type mood add value 'bored' before 'ok'",
                    "create domain quantity as int4 check (value <> 77777)",
                    "create type pair as (n int4, s text)",
                    "create domain list as int4[]",
                    "create domain price as numeric(9,3)",
                    "create domain label as text check (value <> 'forbidden')");

    private final String sql;
    private final String category;
    private final String variants;

    SqlType(String sql, String category, String... variants) {
        this.sql = sql;
        this.category = category;
        this.variants = String.join(";", variants);
    }

    String sql() {
        return sql;
    }

    /// The name of this type in the grammar.
    String symbol() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// The types that compare with this type without a cast, itself included.
    List<SqlType> comparable() {
        return ALL.stream().filter(other -> other.category.equals(category)).toList();
    }

    /// Picks how a column declares this type: plain, with a modifier, or as a domain.
    String declaration(Dice dice) {
        return variants.isEmpty() || (this != BPCHAR && dice.percent(40))
                ? sql
                : dice.pick(Arrays.asList(variants.split(";", -1)));
    }

    boolean isArray() {
        return sql.endsWith("[]");
    }

    boolean hasMinAndMax() {
        return List.of("number", "string", "moment", "duration", "timetz", "mood", "ints", "texts")
                .contains(category);
    }

    /// Wraps an expression so that equal values print alike. SQL leaves open whether a group of 1.0
    /// and 1.00 shows the first or the second.
    String canonical(String expression) {
        return switch (this) {
            case NUMERIC -> "trim_scale(" + expression + ")";
            case FLOAT4, FLOAT8 -> "(" + expression + " + 0::" + sql + ")";
            case BPCHAR -> "(" + expression + ")::text::bpchar";
            case INTERVAL -> "justify_interval(" + expression + ")";
            default -> expression;
        };
    }
}
