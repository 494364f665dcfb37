package dev.mainstay.sql.routine;

import dev.mainstay.sql.analyze.VariableResolver;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.type.NamedTypes;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A SQL statement inside a routine, with its cached prepared form. It belongs to one session.
public final class EmbeddedSql {

    private final String text;
    private final RawStmt statement;
    private @Nullable Object prepared;
    private boolean isReusable = true;
    private Map<Integer, NamedTypes> shapes = Map.of();

    EmbeddedSql(String text, RawStmt statement) {
        this.text = text;
        this.statement = statement;
    }

    public String text() {
        return text;
    }

    public RawStmt statement() {
        return statement;
    }

    /// Returns the object cached by [#cache], or null if a `record` variable has other fields by
    /// now.
    public @Nullable Object prepared(@Nullable Object[] values) {
        return prepared != null && RecordShapes.stillMatch(shapes, values) ? prepared : null;
    }

    boolean isReusable() {
        return isReusable;
    }

    /// Caches the prepared statement.
    ///
    /// @param variables the variables with which it was analyzed
    /// @param isReusable whether a new analysis would give the same plan
    public void cache(Object made, @Nullable VariableResolver variables, boolean isReusable) {
        this.isReusable = isReusable;
        prepared = made;
        shapes = variables instanceof RecordShapes seen ? seen.used() : Map.of();
    }
}
