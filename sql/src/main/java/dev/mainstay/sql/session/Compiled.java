package dev.mainstay.sql.session;

import dev.mainstay.sql.analyze.Variables;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.session.Engine.Prepared;
import dev.mainstay.sql.txn.Proof;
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
record Compiled(
        Source source,
        List<Integer> types,
        @Nullable Prepared prepared,
        List<Integer> parameterTypes,
        @Nullable List<Column> columns,
        List<Integer> path,
        @Nullable Variables variables) {

    /// A text without a statement.
    static final Compiled EMPTY =
            new Compiled(
                    new Source("", new RawStmt(new Statement.UnsupportedStmt(""), 0, 0)),
                    List.of(),
                    null,
                    List.of(),
                    null,
                    List.of(),
                    null);

    Compiled with(@Nullable Variables others) {
        return new Compiled(source, types, prepared, parameterTypes, columns, path, others);
    }

    boolean isEmpty() {
        return source.text().isEmpty();
    }

    /// EXPLAIN and DECLARE do not do with their query what its own proof counts on.
    Proof proof() {
        return prepared != null && source.statement() instanceof PreparableStmt
                ? prepared.proof()
                : Proof.FIRST;
    }

    boolean isPlanned() {
        return prepared != null;
    }
}
