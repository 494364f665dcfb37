package dev.mainstay.sql.system.function;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The named arguments of a function that restores or clears statistics. An argument that cannot be
/// used gives a warning and is left out, so that a restore goes on.
final class StatisticsArguments {

    private final Env env;
    private final Map<String, Object> values = new HashMap<>();
    private boolean isComplete = true;

    private StatisticsArguments(Env env) {
        this.env = env;
    }

    /// Reads arguments by their position. None may be NULL.
    static StatisticsArguments positional(
            CallSite call, @Nullable Object[] given, String... names) {
        var arguments = new StatisticsArguments(call.env());
        for (int i = 0; i < names.length; i++) {
            var value = given[i];
            if (value != null) {
                arguments.values.put(names[i], value);
            }
            arguments.required(names[i]);
        }
        return arguments;
    }

    /// Reads pairs of a name and a value.
    ///
    /// @param types the type of each known argument
    static StatisticsArguments pairs(
            CallSite call, @Nullable Object[] passed, Map<String, Integer> types) {
        var array = call.isVariadic() ? (PgArray) passed[0] : null;
        @Nullable Object[] given = array == null ? passed : array.elements();
        if (given.length % 2 != 0) {
            throw malformed("variadic arguments must be name/value pairs")
                    .withHint(
                            "Provide an even number of variadic arguments that can be divided into"
                                    + " pairs.");
        }
        var arguments = new StatisticsArguments(call.env());
        for (int i = 0; i < given.length; i += 2) {
            int nameType = typeOf(array == null ? call.argumentType(i) : array.elementType());
            int type = typeOf(array == null ? call.argumentType(i + 1) : array.elementType());
            var name = given[i];
            if (name == null) {
                throw malformed("name at variadic position %d is null".formatted(i + 1));
            } else if (nameType != Oids.TEXT) {
                throw malformed(
                        "name at variadic position %d has type %s, expected type text"
                                .formatted(i + 1, arguments.typeName(nameType)));
            }
            var value = given[i + 1];
            if (value != null) {
                arguments.add((String) name, value, type, types);
            }
        }
        return arguments;
    }

    /// A literal has no type yet, and counts as text.
    private static int typeOf(PgType type) {
        return type.oid() == Oids.UNKNOWN ? Oids.TEXT : type.oid();
    }

    private void add(String written, Object value, int type, Map<String, Integer> types) {
        var name = written.toLowerCase(Locale.ROOT);
        var expected = types.get(name);
        if (name.equals("version")) {
            return;
        } else if (expected == null) {
            warn(
                    new SqlException(
                            SqlState.WARNING, "unrecognized argument name: \"" + written + "\""));
        } else if (expected != type) {
            warn(
                    new SqlException(
                            SqlState.WARNING,
                            "argument \"%s\" has type %s, expected type %s"
                                    .formatted(written, typeName(type), typeName(expected))));
        } else {
            values.put(name, value);
        }
    }

    private String typeName(int oid) {
        return env.formats().names().name(Oids.REGTYPE, Integer.toUnsignedLong(oid));
    }

    private static SqlException malformed(String message) {
        return new SqlException(SqlState.INTERNAL_ERROR, message);
    }

    void warn(SqlException problem) {
        env.sendNotice(new Notice(Notice.Severity.WARNING, problem));
        isComplete = false;
    }

    /// Leaves an argument out, with a warning that continues a sentence about the argument.
    void reject(String name, String problem) {
        values.remove(name);
        warn(SqlErrors.invalidParameter("argument \"" + name + "\" " + problem));
    }

    /// Returns whether no warning was given.
    boolean isComplete() {
        return isComplete;
    }

    boolean has(String name) {
        return values.containsKey(name);
    }

    Object required(String name) {
        var value = values.get(name);
        if (value == null) {
            throw SqlErrors.invalidParameter("argument \"" + name + "\" must not be null");
        }
        return value;
    }

    /// Returns a number, or `otherwise` if the argument is absent or out of range.
    double number(String name, double min, double max, double otherwise) {
        if (!(values.get(name) instanceof Number given)) {
            return otherwise;
        }
        double number = given.doubleValue();
        if (number >= min && number <= max) {
            return number;
        }
        reject(name, number < min ? "must not be less than " + min : "is out of range");
        return otherwise;
    }

    /// Returns an array of frequencies, or null if the argument is absent or wrong.
    @Nullable List<Double> frequencies(String name) {
        if (!(values.get(name) instanceof PgArray array)) {
            return null;
        }
        var numbers =
                Arrays.stream(array.elements())
                        .filter(Objects::nonNull)
                        .map(number -> ((Number) number).doubleValue())
                        .toList();
        if (array.dimensions() != 1) {
            reject(name, "must not be a multidimensional array");
        } else if (numbers.size() < array.elements().length) {
            reject(name, "array must not contain null values");
        } else if (!numbers.stream().allMatch(number -> number >= 0 && number <= 1)) {
            reject(name, "is out of range");
        }
        return has(name) ? numbers : null;
    }

    /// Returns the elements of an array's text in the form that the catalog stores, or null if the
    /// argument is absent or wrong.
    @Nullable List<String> texts(String name, PgType type) {
        if (!(values.get(name) instanceof String text)) {
            return null;
        }
        try {
            var array =
                    (PgArray)
                            Types.get(Types.get(Oids.TEXT).array())
                                    .codec()
                                    .parse(text, -1, env.formats());
            if (array.dimensions() != 1) {
                throw SqlErrors.invalidParameter(
                        "\"" + name + "\" must be a one-dimensional array");
            }
            var texts = new CheckedList<String>();
            for (var element : array.elements()) {
                if (element == null) {
                    throw SqlErrors.invalidParameter(
                            "\"" + name + "\" array must not contain null values");
                }
                texts.add(
                        type.codec()
                                .format(
                                        type.codec().parse((String) element, -1, env.formats()),
                                        Formats.DEFAULT));
            }
            return texts;
        } catch (SqlException e) {
            if (e.isOfSessionOrNode()) {
                throw e;
            }
            warn(e);
            return null;
        }
    }
}
