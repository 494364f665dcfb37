package dev.mainstay.sql.function.json.path;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.format.StandardDateTime;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.json.JsonReader;
import dev.mainstay.sql.type.json.JsonWriter;
import dev.mainstay.sql.type.json.path.JsonPath;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Evaluates paths for SQL/JSON: with the variables of PASSING, and with the session's time zone. A
/// path is a value of the type jsonpath.
public final class PathSearch {

    /// An item that a path has found.
    public static final class Item {
        private final Json json;
        private final @Nullable StandardDateTime moment;

        private Item(PathItem item) {
            // A variable may be NaN or infinite. JSON has no such numbers, so they leave as
            // strings.
            json =
                    item instanceof PathItem.Value(Json.Numeral(var number)) && !number.isFinite()
                            ? new Json.Text(number.toString())
                            : PathFunctions.json(item);
            moment = item instanceof PathItem.DateTime(var found) ? found : null;
        }

        public Json json() {
            return json;
        }

        /// Returns a scalar as the output function of its SQL type writes it.
        public String text(CallSite call) {
            if (moment != null) {
                return call.format(Types.get(moment.type()), moment.value());
            }
            return switch (json) {
                case Json.Text(var text) -> text;
                case Json.Bool(boolean value) -> value ? "t" : "f";
                default -> JsonWriter.write(json);
            };
        }
    }

    private final CallSite call;
    private final List<String> names = new CheckedList<>();
    private final List<Json> values = new CheckedList<>();
    private final Map<String, PathItem> times = new HashMap<>();
    private Json.@Nullable Members variables;

    public PathSearch(CallSite call) {
        this.call = call;
    }

    /// Returns true for an error that ON ERROR handles.
    public static boolean isSoft(SqlException e) {
        return PathPredicates.isSoft(e) && e.code().startsWith("22");
    }

    /// Adds a variable, before the first search. Of two with one name, the first counts.
    ///
    /// @param value the SQL value, of this `type`, that `json` was made of
    public void pass(String name, Json json, int type, @Nullable Object value) {
        if (names.contains(name)) {
            return;
        }
        names.add(name);
        values.add(json);
        if (value != null
                && Set.of(Oids.DATE, Oids.TIME, Oids.TIMETZ, Oids.TIMESTAMP, Oids.TIMESTAMPTZ)
                        .contains(type)) {
            times.put(name, new PathItem.DateTime(new StandardDateTime(type, value, 0)));
        }
    }

    public boolean exists(Json document, Object path) {
        var parsed = (JsonPath) path;
        return execution(document, parsed).exists(parsed.root());
    }

    public List<Item> find(Json document, Object path) {
        var parsed = (JsonPath) path;
        var found = new CheckedList<Item>();
        execution(document, parsed).find(parsed.root(), item -> found.add(new Item(item)));
        return found;
    }

    private PathExecution execution(Json document, JsonPath path) {
        if (variables == null) {
            variables = JsonReader.members(names, values);
        }
        return new PathExecution(path, document, variables, true, call).withTimes(times);
    }
}
