package dev.mainstay.sql.kind;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The forms of SQL/JSON. The analyzer makes each form a call of a built-in function that has no
/// row in `pg_proc`. The call's first argument is a constant with the [JsonOptions]; the comments
/// below list the other arguments. PASSING is a name and a value for each variable.
public enum SqlJsonForm {
    /// The value.
    IS_JSON("is_json"),
    /// `value FORMAT JSON`: the value.
    FORMAT("json_format"),
    /// The document, the path, the defaults ON EMPTY and ON ERROR, and PASSING.
    EXISTS("json_exists"),
    /// As [#EXISTS].
    VALUE("json_value"),
    /// As [#EXISTS].
    QUERY("json_query"),
    /// Keys and values in turn.
    OBJECT("json_object"),
    /// The elements.
    ARRAY("json_array"),
    /// The call of an ordinary aggregate, whose result becomes the RETURNING type.
    OBJECTAGG("json_objectagg"),
    /// As [#OBJECTAGG].
    ARRAYAGG("json_arrayagg"),
    /// `JSON(…)`: the value.
    PARSE("json"),
    /// The value.
    SCALAR("json_scalar"),
    /// The value.
    SERIALIZE("json_serialize"),
    /// The document, a [#TABLE_PATH], and PASSING.
    TABLE("json_table"),
    /// The path, its name, its columns, and its nested paths.
    TABLE_PATH("json_table_path"),
    /// A NULL of the column's type, the path, the defaults ON EMPTY and ON ERROR, and the name.
    TABLE_COLUMN("json_table_column");

    /// The indexes of the two defaults among the arguments, and of the argument after them.
    public static final int ON_EMPTY = 3;

    public static final int ON_ERROR = 4;
    public static final int AFTER_DEFAULTS = 5;

    /// The oids are never stored.
    private static final int FIRST_OID = 9950;

    private static final List<SqlJsonForm> ALL = List.of(values());

    private final String functionName;

    SqlJsonForm(String functionName) {
        this.functionName = functionName;
    }

    /// Returns the form that a function stands for, or null.
    public static @Nullable SqlJsonForm of(int function) {
        int index = function - FIRST_OID;
        return index >= 0 && index < ALL.size() ? ALL.get(index) : null;
    }

    /// Returns the form that is written as a call of this name in an expression, or null.
    public static @Nullable SqlJsonForm named(String name) {
        if (!name.startsWith("json")) {
            return null;
        }
        return EnumSet.range(EXISTS, SERIALIZE).stream()
                .filter(form -> form.functionName.equals(name))
                .findFirst()
                .orElse(null);
    }

    public int oid() {
        return FIRST_OID + ALL.indexOf(this);
    }

    public String functionName() {
        return functionName;
    }

    /// Returns the key of the implementation.
    public String source() {
        return "sql_" + functionName;
    }

    public String keyword() {
        return functionName.toUpperCase(Locale.ROOT);
    }

    /// Returns true if the form's value is the text of a JSON value.
    public boolean readsJsonText() {
        return this == IS_JSON || this == PARSE || this == SERIALIZE;
    }

    /// Returns true if the call has defaults, which are evaluated only when they are needed.
    public boolean hasDefaults() {
        return this == EXISTS || this == VALUE || this == QUERY || this == TABLE_COLUMN;
    }
}
