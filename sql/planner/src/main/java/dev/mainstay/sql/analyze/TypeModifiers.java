package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Constant;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.FloatVector;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.SparseVector;
import java.util.List;

/// Encodes the modifiers of a type name, such as `(10, 2)`, as a typmod. As in PostgreSQL,
/// character lengths and NUMERIC's digits have 4 added, for the varlena header.
final class TypeModifiers {

    private static final int HEADER = 4;
    private static final int MAX_CHARACTERS = 10_485_760;
    private static final int MAX_BITS = 83_886_080;
    private static final int MAX_NUMERIC_PRECISION = 1_000;
    private static final int MAX_TIME_PRECISION = 6;
    private static final int FULL_RANGE = 0x7FFF;
    private static final int FULL_PRECISION = 0xFFFF;

    private TypeModifiers() {}

    /// @param name the type's name as written
    static int of(PgType type, String name, List<Expression> modifiers, int position) {
        try {
            return encode(type, name, modifiers);
        } catch (SqlException e) {
            throw e.at(position);
        }
    }

    private static int encode(PgType type, String name, List<Expression> modifiers) {
        return switch (type.oid()) {
            case Oids.VARCHAR -> length("varchar", MAX_CHARACTERS, modifiers) + HEADER;
            case Oids.BPCHAR -> length("char", MAX_CHARACTERS, modifiers) + HEADER;
            case Oids.BIT -> length("bit", MAX_BITS, modifiers);
            case Oids.VARBIT -> length("varbit", MAX_BITS, modifiers);
            case Oids.VECTOR -> FloatVector.Precision.SINGLE.typmod(only(modifiers));
            case Oids.SPARSEVEC -> SparseVector.typmod(only(modifiers));
            case Oids.HALFVEC -> FloatVector.Precision.HALF.typmod(only(modifiers));
            case Oids.NUMERIC -> numeric(modifiers);
            case Oids.TIME, Oids.TIMETZ, Oids.TIMESTAMP, Oids.TIMESTAMPTZ ->
                    Math.min(only(modifiers), MAX_TIME_PRECISION);
            case Oids.INTERVAL -> interval(modifiers);
            default ->
                    throw SqlErrors.syntax(
                            "type modifier is not allowed for type \"" + name + "\"");
        };
    }

    private static int length(String type, int max, List<Expression> modifiers) {
        int length = only(modifiers);
        if (length < 1) {
            throw SqlErrors.invalidParameter("length for type " + type + " must be at least 1");
        }
        if (length > max) {
            throw SqlErrors.invalidParameter("length for type " + type + " cannot exceed " + max);
        }
        return length;
    }

    private static int numeric(List<Expression> modifiers) {
        if (modifiers.size() > 2) {
            throw SqlErrors.invalidParameter("invalid NUMERIC type modifier");
        }
        int precision = integer(modifiers.getFirst());
        int scale = modifiers.size() == 1 ? 0 : integer(modifiers.get(1));
        if (precision < 1 || precision > MAX_NUMERIC_PRECISION) {
            throw SqlErrors.invalidParameter(
                    "NUMERIC precision "
                            + precision
                            + " must be between 1 and "
                            + MAX_NUMERIC_PRECISION);
        }
        if (scale < -MAX_NUMERIC_PRECISION || scale > MAX_NUMERIC_PRECISION) {
            throw SqlErrors.invalidParameter(
                    "NUMERIC scale %d must be between -%d and %d"
                            .formatted(scale, MAX_NUMERIC_PRECISION, MAX_NUMERIC_PRECISION));
        }
        return ((precision << 16) | (scale & 0x7FF)) + HEADER;
    }

    /// Encodes the modifiers of an interval: the mask of its fields, and optionally the precision.
    private static int interval(List<Expression> modifiers) {
        int fields = integer(modifiers.getFirst());
        if (modifiers.size() == 1) {
            return fields == FULL_RANGE ? -1 : (fields << 16) | FULL_PRECISION;
        }
        int precision = Math.min(integer(modifiers.get(1)), MAX_TIME_PRECISION);
        return (fields << 16) | precision;
    }

    private static int only(List<Expression> modifiers) {
        if (modifiers.size() != 1) {
            throw SqlErrors.invalidParameter("invalid type modifier");
        }
        return integer(modifiers.getFirst());
    }

    private static int integer(Expression modifier) {
        var text =
                switch (modifier) {
                    case Expression.AConst(Constant value, _) -> value.text();
                    case Expression.ColumnRef(var names, var star, _)
                            when !star && names.size() == 1 ->
                            names.getFirst();
                    default ->
                            throw SqlErrors.syntax(
                                    "type modifiers must be simple constants or identifiers");
                };
        try {
            return Integer.parseInt(text.strip());
        } catch (NumberFormatException _) {
            throw SqlErrors.invalidText("invalid input syntax for type integer: \"" + text + "\"");
        }
    }
}
