package dev.mainstay.sql.type;

import java.util.Map;

/// Formats the SQL names of types, such as `character varying(10)[]`, without schemas.
public final class TypeNames {

    private static final int HEADER = 4;

    private static final Map<Integer, String> SQL_NAMES =
            Map.ofEntries(
                    Map.entry(Oids.BOOL, "boolean"),
                    Map.entry(Oids.INT2, "smallint"),
                    Map.entry(Oids.INT4, "integer"),
                    Map.entry(Oids.INT8, "bigint"),
                    Map.entry(Oids.FLOAT4, "real"),
                    Map.entry(Oids.FLOAT8, "double precision"),
                    Map.entry(Oids.NUMERIC, "numeric"),
                    Map.entry(Oids.INTERVAL, "interval"),
                    Map.entry(Oids.VARCHAR, "character varying"),
                    Map.entry(Oids.BPCHAR, "character"),
                    Map.entry(Oids.INTERNAL_CHAR, "\"char\""),
                    Map.entry(Oids.BIT, "bit"),
                    Map.entry(Oids.VARBIT, "bit varying"),
                    Map.entry(Oids.TIME, "time without time zone"),
                    Map.entry(Oids.TIMETZ, "time with time zone"),
                    Map.entry(Oids.TIMESTAMP, "timestamp without time zone"),
                    Map.entry(Oids.TIMESTAMPTZ, "timestamp with time zone"));

    private TypeNames() {}

    /// Returns the name that error messages use.
    public static String format(PgType type) {
        if (type.codec() instanceof ArrayCodec(var element)) {
            return format(element) + "[]";
        }
        var name = SQL_NAMES.get(type.oid());
        return name == null ? IdentifierQuoting.quote(type.name()) : name;
    }

    /// Returns a type's formatted name as `quote_all_identifiers` has it. The names that SQL's
    /// grammar has are no identifiers, and stay as they are.
    public static String quoteAll(PgType type, String formatted) {
        var named = type.codec() instanceof ArrayCodec(var element) ? element : type;
        return SQL_NAMES.containsKey(named.oid()) || !formatted.startsWith(named.name())
                ? formatted
                : IdentifierQuoting.quoteAlways(named.name())
                        + formatted.substring(named.name().length());
    }

    /// Returns the name that `format_type` shows for a column. Without a typmod, bpchar and bit
    /// keep their internal names, because `character` and `bit` would imply a length of 1.
    public static String format(PgType type, int typmod) {
        if (type.codec() instanceof ArrayCodec(var element)) {
            return format(element, typmod) + "[]";
        }
        if (typmod < 0) {
            return switch (type.oid()) {
                case Oids.BPCHAR -> "bpchar";
                case Oids.BIT -> "\"bit\"";
                default -> format(type);
            };
        }
        var name = format(type);
        return switch (type.oid()) {
            case Oids.VARCHAR, Oids.BPCHAR -> name + length(typmod - HEADER);
            case Oids.BIT, Oids.VARBIT -> name + length(typmod);
            case Oids.NUMERIC -> name + (typmod < HEADER ? "" : numeric(typmod - HEADER));
            case Oids.TIME, Oids.TIMETZ, Oids.TIMESTAMP, Oids.TIMESTAMPTZ -> {
                int word = name.indexOf(' ');
                yield name.substring(0, word) + length(typmod) + name.substring(word);
            }
            case Oids.INTERVAL -> name + interval(typmod);
            default -> name + dimensions(type, typmod);
        };
    }

    /// Returns the `(3)` of `vector(3)` and its like, and nothing for any other type.
    public static String dimensions(PgType type, int typmod) {
        return type.codec() instanceof FloatVectorCodec || type.codec() instanceof SparseVectorCodec
                ? length(typmod)
                : "";
    }

    private static String length(int length) {
        return length < 0 ? "" : "(" + length + ")";
    }

    private static String numeric(int typmod) {
        // The scale is a signed number of eleven bits.
        int scale = ((typmod & 0x7FF) ^ 1024) - 1024;
        return "(" + ((typmod >> 16) & 0xFFFF) + "," + scale + ")";
    }

    /// The typmod has the field mask in its upper half and the precision in its lower half.
    private static String interval(int typmod) {
        var fields =
                switch (typmod >> 16) {
                    case 1 << 2 -> " year";
                    case 1 << 1 -> " month";
                    case 1 << 3 -> " day";
                    case 1 << 10 -> " hour";
                    case 1 << 11 -> " minute";
                    case 1 << 12 -> " second";
                    case 1 << 2 | 1 << 1 -> " year to month";
                    case 1 << 3 | 1 << 10 -> " day to hour";
                    case 1 << 3 | 1 << 10 | 1 << 11 -> " day to minute";
                    case 1 << 3 | 1 << 10 | 1 << 11 | 1 << 12 -> " day to second";
                    case 1 << 10 | 1 << 11 -> " hour to minute";
                    case 1 << 10 | 1 << 11 | 1 << 12 -> " hour to second";
                    case 1 << 11 | 1 << 12 -> " minute to second";
                    default -> "";
                };
        int precision = typmod & 0xFFFF;
        return precision == 0xFFFF ? fields : fields + "(" + precision + ")";
    }
}
