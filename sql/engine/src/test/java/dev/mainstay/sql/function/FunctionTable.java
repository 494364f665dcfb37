package dev.mainstay.sql.function;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.TypeNames;
import dev.mainstay.sql.type.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Calls of functions with the answers that PostgreSQL gave, one a line, fields between tabs: name,
/// argument types, result type, answer, arguments.
///
/// The name `::type` is text input and output of a type, `>>type` its binary form. An answer is
/// `=text`, `\N` for NULL or `!state message / detail // hint /// context`; that of a set is the
/// array of its rows' texts. An argument's type may have a precision, as `time(2)`. A line `set
/// NAME=VALUE` changes `datestyle`, `intervalstyle` or `timezone` for the lines after it.
final class FunctionTable {

    private static final int ALL_INTERVAL_FIELDS = 0x7FFF << 16;
    private static final Map<String, PgType> BY_NAME = new HashMap<>();

    static {
        for (var type : Types.all()) {
            BY_NAME.put(type.name(), type);
            BY_NAME.put(TypeNames.format(type), type);
        }
    }

    private final TestEnv env = new TestEnv();

    /// Returns the lines whose call gives a different answer here, each with our answer.
    List<String> differences(List<String> lines) {
        var found = new ArrayList<String>();
        for (var line : lines) {
            if (line.startsWith("set ")) {
                int equals = line.indexOf('=');
                var _ = env.set(line.substring(4, equals), line.substring(equals + 1), false);
                continue;
            }
            var fields = line.split("\t", -1);
            if (fields.length < 4) {
                throw new IllegalArgumentException(line);
            }
            var answer = answer(fields);
            if (!answer.equals(unescape(fields[3]))) {
                found.add(line + "\n      but was " + answer);
            }
        }
        return found;
    }

    private String answer(String[] fields) {
        try {
            var names = fields[1].isEmpty() ? new String[0] : fields[1].split(",", -1);
            var types = Arrays.stream(names).map(FunctionTable::type).toList();
            var arguments = arguments(names, fields);
            if (fields[0].startsWith("::")) {
                return text(types.getFirst(), arguments[0]);
            }
            if (fields[0].startsWith(">>")) {
                return binary(types.getFirst(), Objects.requireNonNull(arguments[0]));
            }
            var procedure = procedure(fields[0], types);
            var result = BY_NAME.get(fields[2]);
            if (result == null) {
                result = Types.get(procedure.returnType());
            }
            return call(procedure, new CallSite(env, types, result), arguments);
        } catch (SqlException e) {
            var detail = e.fields().detail();
            var hint = e.fields().hint();
            var where = e.fields().where();
            return "!"
                    + e.state().code()
                    + " "
                    + e.getMessage()
                    + (detail == null ? "" : " / " + detail)
                    + (hint == null ? "" : " // " + hint)
                    + (where == null ? "" : " /// " + where);
        } catch (RuntimeException | StackOverflowError e) {
            return "? " + e + " " + Arrays.toString(Arrays.copyOf(e.getStackTrace(), 3));
        }
    }

    private @Nullable Object[] arguments(String[] types, String[] fields) {
        @Nullable Object[] arguments = new @Nullable Object[types.length];
        for (int i = 0; i < arguments.length; i++) {
            var field = fields[4 + i];
            arguments[i] =
                    field.equals("\\N")
                            ? null
                            : type(types[i])
                                    .codec()
                                    .parse(unescape(field), typmod(types[i]), env.formats());
        }
        return arguments;
    }

    private static int typmod(String type) {
        int open = type.indexOf('(');
        int precision = open < 0 ? -1 : Integer.parseInt(type, open + 1, type.length() - 1, 10);
        return type.startsWith("interval(") ? precision | ALL_INTERVAL_FIELDS : precision;
    }

    /// The bytes, if they are read back as the same value.
    private String binary(PgType type, Object value) {
        var bytes = type.codec().encode(value);
        var again = type.codec().decode(bytes, -1);
        var text = text(type, value);
        return text(type, again).equals(text)
                ? "=" + Types.get(Oids.BYTEA).codec().format(Bytes.wrap(bytes), env.formats())
                : "read back " + text(type, again);
    }

    private String text(PgType type, @Nullable Object value) {
        return value == null ? "\\N" : "=" + type.codec().format(value, env.formats());
    }

    private static Procedure procedure(String name, List<PgType> types) {
        for (var procedure : BuiltInProcedures.named(name)) {
            var wanted = procedure.argumentTypes();
            boolean isFit = wanted.size() == types.size() || procedure.variadic() == Oids.ANY;
            for (int i = 0; isFit && i < Math.min(wanted.size(), types.size()); i++) {
                isFit = isFit(wanted.get(i), types.get(i));
            }
            if (isFit) {
                return procedure;
            }
        }
        throw new IllegalArgumentException("no function " + name + types);
    }

    static PgType type(String name) {
        return Objects.requireNonNull(BY_NAME.get(name.replaceFirst("\\(.*", "")), name);
    }

    static boolean isFit(int wanted, PgType type) {
        return switch (wanted) {
            case Oids.ANYARRAY, Oids.ANYCOMPATIBLEARRAY -> type.isArray();
            case Oids.ANYNONARRAY -> !type.isArray();
            case Oids.ANYRANGE, Oids.ANYCOMPATIBLERANGE -> type.kind() == TypeKind.RANGE;
            case Oids.ANYMULTIRANGE, Oids.ANYCOMPATIBLEMULTIRANGE ->
                    type.kind() == TypeKind.MULTIRANGE;
            case Oids.ANYELEMENT, Oids.ANYCOMPATIBLE, Oids.ANY -> true;
            default -> wanted == type.oid();
        };
    }

    private String call(Procedure procedure, CallSite call, @Nullable Object[] arguments) {
        var function = procedure.implementation();
        if (function == null) {
            return "missing";
        }
        if (procedure.isStrict() && Arrays.asList(arguments).contains(null)) {
            return "\\N";
        }
        var value =
                switch (function) {
                    case Fn.Zero f -> f.call(call);
                    case Fn.One f -> f.call(call, arguments[0]);
                    case Fn.Two f -> f.call(call, arguments[0], arguments[1]);
                    case Fn.Many f -> f.call(call, arguments);
                    case Fn.Rows f -> rows(f, call, arguments);
                };
        return text(procedure.returnsSet() ? Types.get(Oids.TEXT_ARRAY) : call.resultType(), value);
    }

    private @Nullable Object rows(Fn.Rows rows, CallSite call, @Nullable Object[] arguments) {
        var texts = new ArrayList<@Nullable Object>();
        rows.call(call, arguments)
                .forEachRemaining(row ->
                        texts.add(
                                row == null
                                        ? null
                                        : call.resultType().codec().format(row, env.formats())));
        return texts.isEmpty() ? null : PgArray.of(Types.get(Oids.TEXT), texts.toArray());
    }

    static String unescape(String field) {
        if (field.indexOf('\\') < 0 || field.equals("\\N")) {
            return field;
        }
        var text = new StringBuilder();
        for (int i = 0; i < field.length(); i++) {
            char c = field.charAt(i);
            if (c == '\\') {
                c =
                        switch (field.charAt(++i)) {
                            case 't' -> '\t';
                            case 'n' -> '\n';
                            case 'r' -> '\r';
                            default -> field.charAt(i);
                        };
            }
            text.append(c);
        }
        return text.toString();
    }
}
