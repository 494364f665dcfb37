package dev.mainstay.sql.session.statement;

import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.ast.TableStmt;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The statements that create a table from a query: CREATE TABLE AS, with a SELECT or an EXECUTE,
/// and SELECT INTO.
public final class TableFromQuery {

    private TableFromQuery() {}

    /// Returns the SELECT of such a statement, or null for any other statement.
    public static @Nullable SelectStmt query(Statement statement) {
        return switch (statement) {
            case SelectStmt select when select.into() != null -> select.withoutInto();
            case TableStmt.CreateTableAsStmt create
                    when create.query() instanceof SelectStmt select ->
                    select;
            default -> null;
        };
    }

    /// Rewrites SELECT INTO as CREATE TABLE AS.
    public static StatementSource definition(StatementSource source) {
        if (!(source.statement() instanceof SelectStmt select) || select.into() == null) {
            return source;
        }
        var create =
                new TableStmt.CreateTableAsStmt(
                        select.withoutInto(), select.into(), ObjectType.TABLE, true, false);
        return new StatementSource(
                source.text(), new RawStmt(create, source.raw().from(), source.raw().to()));
    }

    /// Returns CREATE TABLE AS EXECUTE with the prepared statement in place of EXECUTE.
    public static CompiledStatement of(
            TableStmt.CreateTableAsStmt create, CompiledStatement prepared) {
        var source = prepared.source();
        var whole =
                new TableStmt.CreateTableAsStmt(
                        source.statement(),
                        create.into(),
                        create.objtype(),
                        false,
                        create.ifNotExists());
        return new CompiledStatement(
                new StatementSource(
                        source.text(), new RawStmt(whole, source.raw().from(), source.raw().to())),
                prepared.types(),
                null,
                prepared.parameterTypes(),
                null,
                List.of(),
                null);
    }
}
