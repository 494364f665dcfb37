package dev.mainstay.sql.session;

import dev.mainstay.sql.analyze.VariableResolver;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.session.Engine.Prepared;
import dev.mainstay.sql.txn.ReadProof;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement that can be run, perhaps often.
///
/// @param types of the parameters as the client said them; 0 is not said
/// @param prepared what is planned: the statement itself, or the query inside of EXPLAIN, DECLARE
///   and their like; null for all others
/// @param columns null if it gives no rows
/// @param path schemas in which its names were searched
/// @param variables of the function in whose code it stands, or null
record CompiledStatement(
        StatementSource source,
        List<Integer> types,
        @Nullable Prepared prepared,
        List<Integer> parameterTypes,
        @Nullable List<ResultColumn> columns,
        List<Integer> path,
        @Nullable VariableResolver variables) {

    /// A text without a statement.
    static final CompiledStatement EMPTY =
            new CompiledStatement(
                    new StatementSource("", new RawStmt(new Statement.UnsupportedStmt(""), 0, 0)),
                    List.of(),
                    null,
                    List.of(),
                    null,
                    List.of(),
                    null);

    CompiledStatement with(@Nullable VariableResolver others) {
        return new CompiledStatement(
                source, types, prepared, parameterTypes, columns, path, others);
    }

    boolean isEmpty() {
        return source.text().isEmpty();
    }

    /// EXPLAIN and DECLARE do not do with their query what its own proof counts on.
    ReadProof proof() {
        return prepared != null && source.statement() instanceof PreparableStmt
                ? prepared.proof()
                : ReadProof.FIRST;
    }

    boolean isPlanned() {
        return prepared != null;
    }
}
