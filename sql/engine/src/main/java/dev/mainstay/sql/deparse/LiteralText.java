package dev.mainstay.sql.deparse;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.Types;

/// Writes constants.
final class LiteralText {

    /// When to write `::type` after the value.
    enum Label {
        NEVER,
        /// Only if the bare value would be read as another type.
        IF_NEEDED,
        ALWAYS
    }

    private LiteralText() {}

    static void write(SqlWriter out, Expr.Const constant, Label label) {
        var value = constant.value();
        boolean isPlain = false;
        if (value == null) {
            out.add("NULL");
        } else {
            var text = text(out, constant.type(), value);
            isPlain = isPlain(constant, text);
            if (constant.type() == Oids.BOOL) {
                out.add(text.equals("t") ? "true" : "false");
            } else if (isPlain && constant.type() != Oids.UNKNOWN) {
                out.add(text);
            } else {
                out.add(quoted(text));
            }
        }
        boolean isLabelled =
                switch (label) {
                    case NEVER -> false;
                    case IF_NEEDED -> !isPlain || hasLength(constant);
                    case ALWAYS -> true;
                };
        if (isLabelled) {
            out.add("::").add(out.names.type(constant.type(), constant.typmod()));
        }
    }

    private static String text(SqlWriter out, int oid, Object value) {
        var name = value instanceof Long object ? out.names.object(oid, object) : null;
        if (name != null) {
            return name;
        }
        var type = out.names.typeOf(oid);
        if (type == null) {
            throw new IllegalStateException("no type " + oid);
        }
        var codec = type.codec();
        // Arrays and rows carry their element types, whose enum labels may have changed since.
        boolean isComposed =
                (value instanceof PgArray || value instanceof PgRecord) && Types.of(oid) == null;
        return codec.format(isComposed ? codec.load(codec.store(value)) : value, out.formats);
    }

    private static boolean hasLength(Expr.Const constant) {
        return constant.type() == Oids.NUMERIC && constant.typmod() >= 0;
    }

    /// Returns true if the bare text is read as a value of the constant's type.
    private static boolean isPlain(Expr.Const constant, String text) {
        char first = text.isEmpty() ? '\0' : text.charAt(0);
        boolean isNumber = first >= '0' && first <= '9';
        return switch (constant.type()) {
            case Oids.BOOL, Oids.UNKNOWN -> true;
            case Oids.INT4 -> isNumber;
            case Oids.NUMERIC ->
                    isNumber
                            && (text.indexOf('.') >= 0
                                    || text.toLowerCase(java.util.Locale.ROOT).indexOf('e') >= 0);
            default -> false;
        };
    }

    /// Returns a string literal in which backslashes are ordinary characters.
    static String quoted(String text) {
        return "'" + text.replace("'", "''") + "'";
    }
}
