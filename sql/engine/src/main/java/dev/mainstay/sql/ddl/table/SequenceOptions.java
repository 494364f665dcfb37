package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.analyze.TypeResolver;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.TypeName;
import dev.mainstay.sql.catalog.Relation.Sequence;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.DefinitionOptions;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Applies the options of CREATE SEQUENCE, ALTER SEQUENCE or an identity column to a sequence.
final class SequenceOptions {

    private final DdlStatement ddl;
    private final Map<String, DefElem> options;
    private final boolean isIdentity;

    SequenceOptions(DdlStatement ddl, List<DefElem> list, boolean isIdentity) {
        this.ddl = ddl;
        this.isIdentity = isIdentity;
        options = DefinitionOptions.byName(list);
    }

    @Nullable DefElem option(String name) {
        return options.get(name);
    }

    /// @param known the existing sequence, or null for a new one
    /// @param type the type of an identity column, or 0
    Sequence apply(@Nullable Sequence known, int type) {
        int valueType = type != 0 ? type : type(known);
        long increment = number("increment", known == null ? 1 : known.increment());
        if (increment == 0) {
            throw SqlErrors.invalidParameter("INCREMENT must not be zero");
        }
        boolean isUp = increment > 0;
        long max = bound("maxvalue", knownMax(known, valueType), isUp ? max(valueType) : -1);
        long min = bound("minvalue", knownMin(known, valueType), isUp ? 1 : min(valueType));
        checkRange("MAXVALUE", max, valueType);
        checkRange("MINVALUE", min, valueType);
        if (min >= max) {
            throw SqlErrors.invalidParameter(
                    "MINVALUE (%d) must be less than MAXVALUE (%d)".formatted(min, max));
        }
        long start = number("start", known == null ? (isUp ? min : max) : known.start());
        checkWithin("START", start, min, max);
        long first = first(known, start);
        checkWithin("RESTART", first, min, max);
        long cache = number("cache", known == null ? 1 : known.cache());
        if (cache <= 0) {
            throw SqlErrors.invalidParameter(
                    "CACHE (%d) must be greater than zero".formatted(cache));
        }
        return new Sequence(
                valueType,
                start,
                increment,
                min,
                max,
                cache,
                flag("cycle", known != null && known.isCycling()),
                known == null ? 0 : known.ownerTable(),
                known == null ? 0 : known.ownerColumn(),
                known == null ? isIdentity : known.isIdentity(),
                first);
    }

    /// Returns the existing maximum, or null if it was only the limit of the previous type.
    private static @Nullable Long knownMax(@Nullable Sequence known, int type) {
        return known == null || (known.type() != type && known.max() == max(known.type()))
                ? null
                : (Long) known.max();
    }

    private static @Nullable Long knownMin(@Nullable Sequence known, int type) {
        return known == null || (known.type() != type && known.min() == min(known.type()))
                ? null
                : (Long) known.min();
    }

    private long first(@Nullable Sequence known, long start) {
        var restart = options.get("restart");
        if (restart == null) {
            return known == null ? start : known.first();
        }
        return restart.arg() == null ? start : number("restart", 0);
    }

    private int type(@Nullable Sequence known) {
        var as = options.get("as");
        if (as == null || !(as.arg() instanceof TypeName name)) {
            return known == null ? Oids.INT8 : known.type();
        }
        int type = TypeResolver.resolve(name, ddl.view()).type();
        checkType(type, isIdentity);
        return type;
    }

    static void checkType(int type, boolean isIdentity) {
        if (type != Oids.INT2 && type != Oids.INT4 && type != Oids.INT8) {
            throw SqlErrors.invalidParameter(
                    isIdentity
                            ? "identity column type must be smallint, integer, or bigint"
                            : "sequence type must be smallint, integer, or bigint");
        }
    }

    private static long max(int type) {
        return switch (type) {
            case Oids.INT2 -> Short.MAX_VALUE;
            case Oids.INT4 -> Integer.MAX_VALUE;
            default -> Long.MAX_VALUE;
        };
    }

    private static long min(int type) {
        return switch (type) {
            case Oids.INT2 -> Short.MIN_VALUE;
            case Oids.INT4 -> Integer.MIN_VALUE;
            default -> Long.MIN_VALUE;
        };
    }

    private long number(String name, long otherwise) {
        var option = options.get(name);
        var text = option == null ? null : option.text();
        if (option == null || text == null) {
            return otherwise;
        }
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException _) {
            throw SqlErrors.numberOutOfRange(
                            "value \"" + text + "\" is out of range for type bigint")
                    .at(option.location() + 1);
        }
    }

    /// Returns MINVALUE or MAXVALUE. `NO MAXVALUE` is an option without a value.
    private long bound(String name, @Nullable Long known, long standard) {
        var option = options.get(name);
        if (option == null) {
            return known == null ? standard : known;
        }
        return option.text() == null ? standard : number(name, standard);
    }

    private boolean flag(String name, boolean otherwise) {
        var option = options.get(name);
        return option == null ? otherwise : !"false".equals(option.text());
    }

    private void checkRange(String what, long value, int type) {
        if (value > max(type) || value < min(type)) {
            throw SqlErrors.invalidParameter(
                    "%s (%d) is out of range for sequence data type %s"
                            .formatted(what, value, new StoredSqlWriter(ddl).typeName(type)));
        }
    }

    private static void checkWithin(String what, long value, long min, long max) {
        if (value < min) {
            throw SqlErrors.invalidParameter(
                    "%s value (%d) cannot be less than MINVALUE (%d)".formatted(what, value, min));
        }
        if (value > max) {
            throw SqlErrors.invalidParameter(
                    "%s value (%d) cannot be greater than MAXVALUE (%d)"
                            .formatted(what, value, max));
        }
    }
}
