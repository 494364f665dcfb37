package dev.mainstay.sql.function.json.path;

import static dev.mainstay.sql.function.StrictArguments.bool;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.BinaryJson;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.TimeTz;
import dev.mainstay.sql.type.Zone;
import dev.mainstay.sql.type.json.path.JsonPath;
import dev.mainstay.sql.type.time.IsoText;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// `jsonb_path_query` and related functions, and the operators `@?` and `@@`.
public final class PathFunctions {

    /// The arguments of one call: the value, the path, the variables, and whether errors are
    /// suppressed.
    private record PathCall(
            CallSite call,
            Json value,
            JsonPath path,
            Json.@Nullable Members variables,
            boolean isSilent,
            boolean usesZone) {

        static PathCall of(CallSite call, @Nullable Object[] a, boolean usesZone) {
            return new PathCall(
                    call,
                    (Json) Objects.requireNonNull(a[0]),
                    (JsonPath) Objects.requireNonNull(a[1]),
                    variables(a[2]),
                    bool(a[3]),
                    usesZone);
        }

        /// Invalid variables are an error even in a silent call.
        private static Json.@Nullable Members variables(@Nullable Object given) {
            if (given != null && !(given instanceof Json.Members)) {
                throw SqlErrors.invalidParameter("\"vars\" argument is not an object")
                        .withDetail(
                                "Jsonpath parameters should be encoded as key-value pairs of"
                                        + " \"vars\" object.");
            }
            return (Json.Members) given;
        }

        PathExecution run() {
            return new PathExecution(path, value, variables, usesZone, call);
        }
    }

    private PathFunctions() {}

    public static void register(Builtins builtins) {
        for (boolean usesZone : new boolean[] {false, true}) {
            var suffix = usesZone ? "_tz" : "";
            builtins.many(
                            "jsonb_path_exists" + suffix,
                            (call, a) -> exists(PathCall.of(call, a, usesZone)))
                    .many(
                            "jsonb_path_match" + suffix,
                            (call, a) -> match(PathCall.of(call, a, usesZone)))
                    .rows(
                            "jsonb_path_query" + suffix,
                            (call, a) ->
                                    List.<@Nullable Object>copyOf(
                                                    query(PathCall.of(call, a, usesZone)))
                                            .iterator())
                    .many(
                            "jsonb_path_query_array" + suffix,
                            (call, a) -> {
                                var found = query(PathCall.of(call, a, usesZone));
                                return new Json.Array(found.toArray(Json[]::new));
                            })
                    .many(
                            "jsonb_path_query_first" + suffix,
                            (call, a) -> {
                                var found = query(PathCall.of(call, a, usesZone));
                                return found.isEmpty() ? null : found.getFirst();
                            });
        }
        builtins.two("jsonb_path_exists_opr", (call, a, b) -> exists(silent(call, a, b)))
                .two("jsonb_path_match_opr", (call, a, b) -> match(silent(call, a, b)));
    }

    private static PathCall silent(CallSite call, @Nullable Object value, @Nullable Object path) {
        @Nullable Object[] arguments = {value, path, null, true};
        return PathCall.of(call, arguments, false);
    }

    private static @Nullable Boolean exists(PathCall question) {
        var run = question.run();
        try {
            return run.exists(question.path.root());
        } catch (SqlException e) {
            if (question.isSilent && PathPredicates.isSoft(e)) {
                return null;
            }
            throw e;
        }
    }

    private static List<Json> query(PathCall question) {
        var found = new CheckedList<Json>();
        try {
            collect(question, question.run(), found);
        } catch (SqlException e) {
            if (!question.isSilent || !PathPredicates.isSoft(e)) {
                throw e;
            }
        }
        return found;
    }

    private static void collect(PathCall question, PathExecution run, List<Json> found) {
        run.find(
                question.path.root(),
                item -> {
                    found.add(json(item));
                    return true;
                });
    }

    private static @Nullable Boolean match(PathCall question) {
        var found = query(question);
        if (found.size() == 1) {
            if (found.getFirst() instanceof Json.Bool answer) {
                return answer.value();
            }
            if (found.getFirst() instanceof Json.Null) {
                return null;
            }
        }
        if (!question.isSilent) {
            throw new SqlException(
                    SqlState.SINGLETON_SQL_JSON_ITEM_REQUIRED, "single boolean result is expected");
        }
        return null;
    }

    /// Converts an item to JSON. Dates and times become strings with their original offset.
    static Json json(PathItem item) {
        return switch (item) {
            case PathItem.Value(var json) -> BinaryJson.keep(json);
            case PathItem.DateTime(var moment) -> {
                var value = moment.value();
                yield new Json.Text(
                        switch (moment.type()) {
                            case Oids.DATE -> IsoText.date((int) value);
                            case Oids.TIME -> IsoText.time((long) value);
                            case Oids.TIMETZ -> IsoText.timeTz((TimeTz) value);
                            case Oids.TIMESTAMP -> IsoText.timestamp((long) value);
                            default -> {
                                var zone = Zone.fixed("", moment.offset(), "");
                                yield IsoText.timestampTz((long) value, zone);
                            }
                        });
            }
        };
    }
}
