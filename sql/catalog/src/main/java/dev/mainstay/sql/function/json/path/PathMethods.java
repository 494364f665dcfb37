package dev.mainstay.sql.function.json.path;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.format.StandardDateTime;
import dev.mainstay.sql.function.json.path.PathExecution.Sink;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.TypeNames;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.json.path.JsonPath.DateTime;
import dev.mainstay.sql.type.json.path.JsonPath.Method;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The methods of path items, as `.size()`.
final class PathMethods {

    /// The templates that `datetime()` tries when it is given none.
    private static final List<String> TEMPLATES = templates();

    private final PathExecution run;

    PathMethods(PathExecution run) {
        this.run = run;
    }

    private static List<String> templates() {
        var times = new String[] {"HH24:MI:SS.US", "HH24:MI:SS"};
        var all = new CheckedList<String>();
        all.add("yyyy-mm-dd");
        for (var date : new String[] {"", "yyyy-mm-dd ", "yyyy-mm-dd\"T\""}) {
            for (var zone : new String[] {"TZH:TZM", "TZH", ""}) {
                for (var time : times) {
                    all.add(date + time + zone);
                }
            }
        }
        return List.copyOf(all);
    }

    boolean apply(Method method, PathItem item, Sink next) {
        return switch (method) {
            case TYPE -> next.add(PathItem.of(new Json.Text(type(item))));
            case SIZE -> size(item, next);
            case ABS -> next.add(number(number(item, method).abs()));
            case FLOOR -> next.add(number(number(item, method).toScale(0, RoundingMode.FLOOR)));
            case CEILING -> next.add(number(number(item, method).toScale(0, RoundingMode.CEILING)));
            case DOUBLE -> next.add(number(real(item)));
            case KEYVALUE -> keyValues(item, next);
        };
    }

    private static PathItem number(Numeric value) {
        return PathItem.of(new Json.Numeral(value));
    }

    private static String name(Method method) {
        return method.name().toLowerCase(Locale.ROOT);
    }

    private static String type(PathItem item) {
        return switch (item) {
            case PathItem.DateTime(var moment) -> TypeNames.format(Types.get(moment.type()));
            case PathItem.Value(var json) -> json.typeName();
        };
    }

    private boolean size(PathItem item, Sink next) {
        if (item instanceof PathItem.Value(Json.Array array)) {
            return next.add(PathItem.of(Json.of(array.size())));
        }
        if (!run.isLax) {
            throw PathErrors.method(SqlState.SQL_JSON_ARRAY_NOT_FOUND, "size", "an array");
        }
        return next.add(PathItem.of(Json.of(1)));
    }

    private static Numeric number(PathItem item, Method method) {
        if (item instanceof PathItem.Value(Json.Numeral(var value))) {
            return value;
        }
        throw PathErrors.method(
                SqlState.NON_NUMERIC_SQL_JSON_ITEM, name(method), "a numeric value");
    }

    private static Numeric real(PathItem item) {
        var text =
                switch (item) {
                    case PathItem.Value(Json.Numeral(var value)) -> value.toString();
                    case PathItem.Value(Json.Text(var value)) -> value;
                    default ->
                            throw PathErrors.method(
                                    SqlState.NON_NUMERIC_SQL_JSON_ITEM,
                                    "double",
                                    "a string or numeric value");
                };
        try {
            var codec = Types.get(Oids.FLOAT8).codec();
            double value = (double) codec.parse(text, -1, Formats.DEFAULT);
            if (!Double.isNaN(value) && !Double.isInfinite(value)) {
                var shown = codec.format(value, Formats.DEFAULT);
                return (Numeric) Types.get(Oids.NUMERIC).codec().parse(shown, -1, Formats.DEFAULT);
            }
        } catch (SqlException _) {
            // The jsonpath error is raised below.
        }
        boolean isNumber = item instanceof PathItem.Value(Json.Numeral _);
        throw new SqlException(
                SqlState.NON_NUMERIC_SQL_JSON_ITEM,
                isNumber
                        ? "numeric argument of jsonpath item method .double() is out of range for"
                                + " type double precision"
                        : "string argument of jsonpath item method .double() is not a valid"
                                + " representation of a double precision number");
    }

    private boolean keyValues(PathItem item, Sink next) {
        if (!(item instanceof PathItem.Value(Json.Members members))) {
            throw PathErrors.method(SqlState.SQL_JSON_OBJECT_NOT_FOUND, "keyvalue", "an object");
        }
        var keys = new String[] {"id", "key", "value"};
        var id = Json.of(run.numberOf(members));
        var all = members.entries().iterator();
        for (var key : members.keys()) {
            var values = new Json[] {id, new Json.Text(key), all.next()};
            if (!run.made(new Json.Members(keys, values), next)) {
                return false;
            }
        }
        return true;
    }

    /// Reads a date or time in any of the ISO formats, or returns null.
    static @Nullable StandardDateTime recognized(String text) {
        for (var known : TEMPLATES) {
            try {
                return StandardDateTime.parse(text, known);
            } catch (SqlException _) {
                // The next template may fit.
            }
        }
        return null;
    }

    PathItem dateTime(DateTime dateTime, PathItem item) {
        if (!(item instanceof PathItem.Value(Json.Text(var text)))) {
            throw PathErrors.method(
                    SqlState.INVALID_ARGUMENT_FOR_SQL_JSON_DATETIME_FUNCTION,
                    "datetime",
                    "a string");
        }
        var template = dateTime.template();
        if (template != null) {
            return new PathItem.DateTime(StandardDateTime.parse(text, template));
        }
        var moment = recognized(text);
        if (moment != null) {
            return new PathItem.DateTime(moment);
        }
        throw new SqlException(
                        SqlState.INVALID_ARGUMENT_FOR_SQL_JSON_DATETIME_FUNCTION,
                        "datetime format is not recognized: \"" + text + "\"")
                .withHint("Use a datetime template argument to specify the input data format.");
    }
}
