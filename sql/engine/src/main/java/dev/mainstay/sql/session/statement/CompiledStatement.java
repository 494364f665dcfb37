package dev.mainstay.sql.session.statement;

import dev.mainstay.sql.analyze.VariableResolver;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.txn.ReadProof;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement that is ready to run, possibly many times.
///
/// @param types the parameter types that the client specified; 0 for unspecified
/// @param prepared the plan of the statement, or of the query inside EXPLAIN or DECLARE; null for
///   other utility statements
/// @param columns null if the statement returns no rows
/// @param path the search path under which its names were resolved
/// @param variables the variables of the enclosing function, or null
@Copyable
public record CompiledStatement(
        StatementSource source,
        List<Integer> types,
        @Nullable Prepared prepared,
        List<Integer> parameterTypes,
        @Nullable List<ResultColumn> columns,
        List<Integer> path,
        @Nullable VariableResolver variables)
        implements CompiledStatementBuilder.With {

    /// The empty query.
    public static final CompiledStatement EMPTY =
            new CompiledStatement(
                    new StatementSource("", new RawStmt(new Statement.UnsupportedStmt(""), 0, 0)),
                    List.of(),
                    null,
                    List.of(),
                    null,
                    List.of(),
                    null);

    public boolean isEmpty() {
        return source.text().isEmpty();
    }

    /// Returns when the snapshot must be proven fresh. EXPLAIN and DECLARE always prove it first,
    /// since they do not simply run their query.
    public ReadProof proof() {
        return prepared != null && source.statement() instanceof PreparableStmt
                ? prepared.proof()
                : ReadProof.FIRST;
    }

    /// Whether the statement is a SELECT without a data-modifying CTE.
    public boolean isQuery() {
        return prepared != null
                && source.statement() instanceof SelectStmt select
                && (select.withClause() == null
                        || select.withClause().ctes().stream()
                                .allMatch(cte -> cte.ctequery() instanceof SelectStmt));
    }

    public boolean isPlanned() {
        return prepared != null;
    }
}
