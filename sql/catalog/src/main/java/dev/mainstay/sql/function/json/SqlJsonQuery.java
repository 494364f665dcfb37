package dev.mainstay.sql.function.json;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.json.path.PathSearch;
import dev.mainstay.sql.kind.JsonOptions;
import dev.mainstay.sql.kind.JsonOptions.Behavior;
import dev.mainstay.sql.kind.JsonOptions.Flag;
import dev.mainstay.sql.kind.SqlJsonForm;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.Floats;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.json.JsonReader;
import dev.mainstay.sql.type.json.JsonWriter;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// JSON_EXISTS, JSON_VALUE or JSON_QUERY with its clauses, or a column of JSON_TABLE that acts as
/// one of them. [SqlJsonForm] describes the arguments.
final class SqlJsonQuery {

    private final CallSite call;
    private final @Nullable Object[] arguments;
    private final JsonOptions options;
    private final SqlJsonForm form;
    private final PgType type;
    private final @Nullable String column;

    private SqlJsonQuery(SqlJsonForm written, CallSite call, @Nullable Object[] arguments) {
        this.call = call;
        this.arguments = arguments;
        options = SqlJsonConstructors.options(arguments);
        boolean isColumn = written == SqlJsonForm.TABLE_COLUMN;
        form = isColumn ? options.columnForm() : written;
        type = isColumn ? call.argumentType(1) : call.resultType();
        column = isColumn ? (String) arguments[SqlJsonForm.AFTER_DEFAULTS] : null;
    }

    static void register(Builtins builtins) {
        for (var form : List.of(SqlJsonForm.EXISTS, SqlJsonForm.VALUE, SqlJsonForm.QUERY)) {
            builtins.many(form.source(), (call, a) -> new SqlJsonQuery(form, call, a).evaluate());
        }
        var column = SqlJsonForm.TABLE_COLUMN;
        builtins.many(column.source(), (call, a) -> new SqlJsonQuery(column, call, a));
    }

    /// Returns a document as jsonb. A text that is not JSON is an error, whatever ON ERROR says.
    static Json document(Object value) {
        return value instanceof Json json ? json : JsonReader.read((String) value);
    }

    /// Returns a search with the variables of PASSING, which begins at the argument `from`.
    static PathSearch search(CallSite call, @Nullable Object[] arguments, int from) {
        var search = new PathSearch(call);
        for (int i = from; i < arguments.length; i += 2) {
            // A domain over a date or time passes its JSON, which is a string.
            var type = call.argumentType(i + 1);
            var value = arguments[i + 1];
            search.pass(
                    (String) Objects.requireNonNull(arguments[i]),
                    variable(value, type, call),
                    type.oid(),
                    value);
        }
        return search;
    }

    /// A number stays a number even if it is not finite, and a float is rounded as by its cast to
    /// numeric. Other types, domains too, are converted as by `to_jsonb`.
    private static Json variable(@Nullable Object value, PgType type, CallSite call) {
        return switch (value) {
            case Double number when type.oid() == Oids.FLOAT8 ->
                    new Json.Numeral(Floats.toNumeric(number));
            case Float number when type.oid() == Oids.FLOAT4 ->
                    new Json.Numeral(Floats.toNumeric(number));
            case Numeric number when type.oid() == Oids.NUMERIC -> new Json.Numeral(number);
            case null, default -> ToJson.of(value, call.baseType(type), call);
        };
    }

    PgType type() {
        return type;
    }

    boolean isOrdinality() {
        return options.has(Flag.ORDINALITY_COLUMN);
    }

    private @Nullable Object evaluate() {
        var document = arguments[1];
        if (document == null || arguments[2] == null) {
            return guarded(() -> call.checked(type, null));
        }
        return evaluate(document(document), search(call, arguments, SqlJsonForm.AFTER_DEFAULTS));
    }

    @Nullable Object evaluate(Json document, PathSearch search) {
        var path = Objects.requireNonNull(arguments[2]);
        List<PathSearch.Item> items;
        try {
            if (form == SqlJsonForm.EXISTS) {
                boolean exists = search.exists(document, path);
                return guarded(() -> truth(exists));
            }
            items = search.find(document, path);
        } catch (SqlException e) {
            if (!PathSearch.isSoft(e) || options.onError() == Behavior.ERROR) {
                throw e;
            }
            return fallback(options.onError(), SqlJsonForm.ON_ERROR);
        }
        if (!items.isEmpty()) {
            return guarded(
                    () -> form == SqlJsonForm.VALUE ? scalar(items) : converted(wrapped(items)));
        }
        if (options.onEmpty() == Behavior.ERROR) {
            throw new SqlException(
                    SqlState.NO_SQL_JSON_ITEM,
                    "no SQL/JSON item found for specified path"
                            + (column == null ? "" : " of column \"" + column + "\""));
        }
        return fallback(options.onEmpty(), SqlJsonForm.ON_EMPTY);
    }

    /// Returns the result of a conversion, or what ON ERROR says if the value does not fit.
    private @Nullable Object guarded(Supplier<@Nullable Object> conversion) {
        try {
            return conversion.get();
        } catch (SqlException e) {
            if (!isAboutValue(e) || options.onError() == Behavior.ERROR) {
                throw e;
            }
            return fallback(options.onError(), SqlJsonForm.ON_ERROR);
        }
    }

    /// Returns true for the errors of input functions and of a domain's constraints.
    private static boolean isAboutValue(SqlException e) {
        return !e.hasChosenCode()
                && Set.of("22", "23", "42").contains(e.code().substring(0, 2))
                && e.state() != SqlState.INSUFFICIENT_PRIVILEGE;
    }

    private @Nullable Object fallback(Behavior behavior, int index) {
        var given =
                behavior == Behavior.DEFAULT && arguments[index] instanceof Supplier<?> lazy
                        ? lazy.get()
                        : arguments[index];
        try {
            return switch (behavior) {
                case NULL, UNKNOWN -> call.checked(type, null);
                case TRUE, FALSE -> truth(behavior == Behavior.TRUE);
                case EMPTY_ARRAY -> converted(Json.Array.EMPTY);
                case EMPTY_OBJECT -> converted(Json.Members.EMPTY);
                case DEFAULT -> {
                    if (given instanceof Json json
                            && call.argumentType(index).oid() != type.oid()) {
                        yield converted(json);
                    }
                    yield given == null ? call.checked(type, null) : given;
                }
                case ERROR -> throw new AssertionError(options);
            };
        } catch (SqlException e) {
            if (!isAboutValue(e)) {
                throw e;
            }
            throw SqlErrors.typeMismatch(
                            "could not coerce %s expression (%s) to the RETURNING type"
                                    .formatted(
                                            index == SqlJsonForm.ON_EMPTY ? "ON EMPTY" : "ON ERROR",
                                            behavior.keywords()))
                    .withDetail(e.getMessage());
        }
    }

    private @Nullable Object truth(boolean value) {
        return switch (call.baseType(type).oid()) {
            case Oids.BOOL -> call.checked(type, value);
            case Oids.INT4 -> call.checked(type, value ? 1 : 0);
            default -> converted(Json.of(value));
        };
    }

    private String subject() {
        return "JSON path expression "
                + (column == null ? "in " + form.keyword() : "for column \"" + column + "\"");
    }

    private @Nullable Object scalar(List<PathSearch.Item> items) {
        var item = items.getFirst();
        if (items.size() > 1 || !item.json().isScalar()) {
            throw new SqlException(
                    items.size() > 1
                            ? SqlState.MORE_THAN_ONE_SQL_JSON_ITEM
                            : SqlState.SQL_JSON_SCALAR_REQUIRED,
                    subject() + " must return single scalar item");
        }
        if (item.json() instanceof Json.Null) {
            return call.checked(type, null);
        }
        if (type.oid() == Oids.JSON || type.oid() == Oids.JSONB) {
            return input(JsonWriter.write(item.json()));
        }
        return type.kind() == TypeKind.DOMAIN ? converted(item.json()) : input(item.text(call));
    }

    private Json wrapped(List<PathSearch.Item> items) {
        if (options.has(Flag.WRAPPER)
                && (items.size() > 1 || !options.has(Flag.CONDITIONAL_WRAPPER))) {
            return new Json.Array(items.stream().map(PathSearch.Item::json).toArray(Json[]::new));
        }
        if (items.size() > 1) {
            throw new SqlException(
                            SqlState.MORE_THAN_ONE_SQL_JSON_ITEM,
                            subject() + " must return single item when no wrapper is requested")
                    .withHint("Use the WITH WRAPPER clause to wrap SQL/JSON items into an array.");
        }
        return items.getFirst().json();
    }

    /// Converts a JSON value to the result's type.
    private @Nullable Object converted(Json value) {
        if (form == SqlJsonForm.VALUE || options.has(Flag.OMIT_QUOTES)) {
            return input(value instanceof Json.Text(var text) ? text : JsonWriter.write(value));
        }
        var base = call.baseType(type);
        if (base.oid() == Oids.JSONB) {
            return call.checked(type, value);
        }
        if (!base.isArray() && base.kind() != TypeKind.COMPOSITE) {
            return input(JsonWriter.write(value));
        }
        var source = JsonSource.of(value);
        if (value.isScalar()) {
            throw base.isArray()
                    ? SqlErrors.invalidText("expected JSON array")
                    : JsonRecords.notAnObject("populate_composite", source);
        }
        return new FromJson(call).value(source, type, options.typmod(), null, null);
    }

    private Object input(String text) {
        return SqlJsonConstructors.input(call, type, options.typmod(), text);
    }
}
