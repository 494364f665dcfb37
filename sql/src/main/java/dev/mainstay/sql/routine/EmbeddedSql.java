package dev.mainstay.sql.routine;

import dev.mainstay.sql.analyze.VariableResolver;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.type.NamedTypes;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A statement of SQL in code, with what the session has made of it. Belongs to one session.
public final class EmbeddedSql {

    private final String text;
    private final RawStmt statement;
    private @Nullable Object prepared;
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

    /// What [#keep] was given, as long as variables of type `record` have the same fields.
    public @Nullable Object prepared(@Nullable Object[] values) {
        return prepared != null && RecordShapes.hold(shapes, values) ? prepared : null;
    }

    /// @param variables that it was prepared with
    public void keep(Object made, @Nullable VariableResolver variables) {
        prepared = made;
        shapes = variables instanceof RecordShapes seen ? seen.used() : Map.of();
    }
}
