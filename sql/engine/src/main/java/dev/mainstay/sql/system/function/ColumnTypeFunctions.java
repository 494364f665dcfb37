package dev.mainstay.sql.system.function;

import static dev.mainstay.sql.system.function.ResultValues.oid;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.StrictArguments;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.TypeNames;
import dev.mainstay.sql.type.Types;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The helper functions of `information_schema`, which describe a type and typmod in the SQL
/// standard's terms. Some clients call them too. They are registered by oid, because PostgreSQL's
/// are written in SQL.
final class ColumnTypeFunctions {

    private static final int HEADER = 4;
    private static final int UTF8_BYTES = 4;
    private static final int TEXT_BYTES = 1 << 30;
    private static final int HALF = 0xFFFF;
    private static final int MICROSECONDS = 6;

    private ColumnTypeFunctions() {}

    /// Computes a property from a type's oid and its typmod.
    @FunctionalInterface
    private interface Detail {
        @Nullable Object of(int type, int typmod);
    }

    static void register(Builtins builtins) {
        builtins.two("#13209", ColumnTypeFunctions::indexPosition)
                .two(
                        "#13210",
                        (call, column, type) ->
                                underlying(call, column, "atttypid", type, "typbasetype"))
                .two(
                        "#13211",
                        (call, column, type) ->
                                underlying(call, column, "atttypmod", type, "typtypmod"));
        add(builtins, 13212, ColumnTypeFunctions::length);
        add(builtins, 13213, ColumnTypeFunctions::bytes);
        add(builtins, 13215, ColumnTypeFunctions::precision);
        add(builtins, 13216, (type, _) -> radix(type));
        add(builtins, 13217, ColumnTypeFunctions::scale);
        add(builtins, 13218, ColumnTypeFunctions::fraction);
        add(builtins, 13219, ColumnTypeFunctions::interval);
    }

    private static void add(Builtins builtins, int oid, Detail detail) {
        builtins.two(
                "#" + oid,
                (_, type, typmod) ->
                        detail.of(oid(type), typmod instanceof Integer number ? number : -1));
    }

    /// Returns a field of a `pg_type` row if the type is a domain, else one of a `pg_attribute`
    /// row.
    private static @Nullable Object underlying(
            CallSite call,
            @Nullable Object column,
            String ofColumn,
            @Nullable Object type,
            String ofDomain) {
        return "d".equals(field(call, type, "pg_type", "typtype"))
                ? field(call, type, "pg_type", ofDomain)
                : field(call, column, "pg_attribute", ofColumn);
    }

    private static @Nullable Object field(
            CallSite call, @Nullable Object row, String table, String name) {
        var relation =
                Objects.requireNonNull(
                        call.env().catalog().relation(BuiltInObjects.PG_CATALOG, table));
        return StrictArguments.row(row).fields()[relation.requireColumn(name).number() - 1];
    }

    /// Returns a column's position in an index, from 1.
    private static @Nullable Object indexPosition(
            CallSite call, @Nullable Object id, @Nullable Object column) {
        var table = call.env().catalog().tableOfIndex(oid(id));
        var index = table == null ? null : table.index(oid(id));
        if (index == null || !(column instanceof Short number)) {
            return null;
        }
        for (int i = 0; i < index.parts().size(); i++) {
            if (index.parts().get(i).column() == number) {
                return i + 1;
            }
        }
        return null;
    }

    private static @Nullable Integer length(int type, int typmod) {
        if (typmod == -1) {
            return null;
        }
        return switch (type) {
            case Oids.BPCHAR, Oids.VARCHAR -> typmod - HEADER;
            case Oids.BIT, Oids.VARBIT -> typmod;
            default -> null;
        };
    }

    private static @Nullable Object bytes(int type, int typmod) {
        if (type != Oids.TEXT && type != Oids.BPCHAR && type != Oids.VARCHAR) {
            return null;
        }
        return typmod == -1 ? TEXT_BYTES : (typmod - HEADER) * UTF8_BYTES;
    }

    private static @Nullable Object precision(int type, int typmod) {
        return switch (type) {
            case Oids.INT2 -> 16;
            case Oids.INT4 -> 32;
            case Oids.INT8 -> 64;
            case Oids.FLOAT4 -> 24;
            case Oids.FLOAT8 -> 53;
            case Oids.NUMERIC -> typmod == -1 ? null : ((typmod - HEADER) >> 16) & HALF;
            default -> null;
        };
    }

    private static @Nullable Object radix(int type) {
        return switch (type) {
            case Oids.INT2, Oids.INT4, Oids.INT8, Oids.FLOAT4, Oids.FLOAT8 -> 2;
            case Oids.NUMERIC -> 10;
            default -> null;
        };
    }

    private static @Nullable Object scale(int type, int typmod) {
        return switch (type) {
            case Oids.INT2, Oids.INT4, Oids.INT8 -> 0;
            case Oids.NUMERIC -> typmod == -1 ? null : (typmod - HEADER) & HALF;
            default -> null;
        };
    }

    private static @Nullable Object fraction(int type, int typmod) {
        return switch (type) {
            case Oids.DATE -> 0;
            case Oids.TIME, Oids.TIMETZ, Oids.TIMESTAMP, Oids.TIMESTAMPTZ ->
                    typmod < 0 ? MICROSECONDS : typmod;
            case Oids.INTERVAL ->
                    typmod < 0 || (typmod & HALF) == HALF ? MICROSECONDS : typmod & HALF;
            default -> null;
        };
    }

    /// Returns an interval type's fields, such as `DAY TO SECOND`.
    private static @Nullable Object interval(int type, int typmod) {
        if (type != Oids.INTERVAL) {
            return null;
        }
        var name = TypeNames.format(Types.get(type), typmod);
        int fields = name.indexOf(' ');
        return fields < 0 ? null : name.substring(fields + 1).toUpperCase(Locale.ROOT);
    }
}
