package dev.mainstay.sql.ast;

import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Statements about the session, its transaction, cursors and settings, and utility statements such
/// as COPY, EXPLAIN and VACUUM.
public sealed interface SessionStmt extends Statement {

    enum TransactionStmtKind {
        BEGIN,
        START,
        COMMIT,
        ROLLBACK,
        SAVEPOINT,
        RELEASE,
        ROLLBACK_TO,
        PREPARE,
        COMMIT_PREPARED,
        ROLLBACK_PREPARED
    }

    /// `options` by PostgreSQL's names: `transaction_isolation`, `transaction_read_only`,
    /// `transaction_deferrable`; as in `SET TRANSACTION`.
    record TransactionStmt(
            TransactionStmtKind kind,
            List<DefElem> options,
            @Nullable String savepointName,
            @Nullable String gid,
            boolean chain)
            implements SessionStmt {}

    enum VariableSetKind {
        VALUE,
        DEFAULT,
        CURRENT,
        /// SET TRANSACTION or SET SESSION CHARACTERISTICS with `options`, or SET TRANSACTION
        /// SNAPSHOT with one element in `args`. `name` has those keywords.
        MULTI,
        RESET,
        RESET_ALL
    }

    /// SET or RESET. The parser turns special syntax such as SET TIME ZONE into the name of the
    /// setting (`timezone`, `client_encoding`, `session_authorization`, `role` …).
    ///
    /// @param args [Expression.AConst]s, or for TIME ZONE INTERVAL a [Expression.TypeCast]
    record VariableSetStmt(
            VariableSetKind kind,
            @Nullable String name,
            List<Expression> args,
            List<DefElem> options,
            boolean isLocal)
            implements SessionStmt, DefElem.Value {
        @Override
        public String text() {
            return name == null ? "" : name;
        }
    }

    /// `name` is `all` for SHOW ALL.
    record VariableShowStmt(String name) implements SessionStmt {}

    record PrepareStmt(String name, List<TypeName> argtypes, PreparableStmt query)
            implements SessionStmt {}

    record ExecuteStmt(String name, List<Expression> params) implements SessionStmt {}

    /// `name` is null for ALL.
    record DeallocateStmt(@Nullable String name) implements SessionStmt {}

    record DeclareCursorStmt(
            String portalname,
            boolean isBinary,
            boolean isScroll,
            boolean isNoScroll,
            boolean isInsensitive,
            boolean isHold,
            SelectStmt query)
            implements SessionStmt {}

    enum FetchDirection {
        FORWARD,
        BACKWARD,
        ABSOLUTE,
        RELATIVE
    }

    /// FETCH, or MOVE if `ismove`. `howMany` is `Long.MAX_VALUE` for ALL.
    record FetchStmt(FetchDirection direction, long howMany, String portalname, boolean ismove)
            implements SessionStmt {}

    /// `portalname` is null for ALL.
    record ClosePortalStmt(@Nullable String portalname) implements SessionStmt {}

    /// `filename` is null for STDIN and STDOUT.
    record CopyStmt(
            @Nullable RangeVar relation,
            @Nullable PreparableStmt query,
            List<String> attlist,
            boolean isFrom,
            @Nullable String filename,
            List<DefElem> options,
            @Nullable Expression whereClause)
            implements SessionStmt {}

    record ExplainStmt(Statement query, List<DefElem> options) implements SessionStmt {}

    /// VACUUM, or ANALYZE if `isVacuumcmd` is false.
    record VacuumStmt(List<DefElem> options, List<VacuumRelation> rels, boolean isVacuumcmd)
            implements SessionStmt {}

    record VacuumRelation(RangeVar relation, List<String> vaCols) {}

    /// `mode` is PostgreSQL's number: 1 ACCESS SHARE … 8 ACCESS EXCLUSIVE.
    record LockStmt(List<RangeVar> relations, int mode, boolean nowait) implements SessionStmt {}

    record ListenStmt(String conditionname) implements SessionStmt {}

    record NotifyStmt(String conditionname, @Nullable String payload) implements SessionStmt {}

    /// `conditionname` is null for `*`.
    record UnlistenStmt(@Nullable String conditionname) implements SessionStmt {}

    enum DiscardMode {
        ALL,
        PLANS,
        SEQUENCES,
        TEMP
    }

    record DiscardStmt(DiscardMode target) implements SessionStmt {}

    /// SET CONSTRAINTS. An empty `constraints` means ALL.
    record ConstraintsSetStmt(List<RangeVar> constraints, boolean deferred)
            implements SessionStmt {}

    record CheckPointStmt() implements SessionStmt {}

    record LoadStmt(String filename) implements SessionStmt {}

    /// WAIT FOR LSN, which PostgreSQL has since version 19.
    record WaitStmt(String lsn, List<DefElem> options) implements SessionStmt {}

    enum ReindexObjectType {
        INDEX,
        TABLE,
        SCHEMA,
        SYSTEM,
        DATABASE
    }

    /// REINDEX. `relation` names an index or a table, and `name` a schema or a database.
    record ReindexStmt(
            ReindexObjectType kind,
            @Nullable RangeVar relation,
            @Nullable String name,
            List<DefElem> params)
            implements SessionStmt {

        public boolean isConcurrent() {
            return isOn("concurrently");
        }

        public boolean isOn(String name) {
            return params.stream()
                    .anyMatch(option ->
                            option.defname().equals(name)
                                    && !List.of("off", "false", "0")
                                            .contains(String.valueOf(option.text())));
        }
    }

    record ClusterStmt(
            @Nullable RangeVar relation, @Nullable String indexname, List<DefElem> params)
            implements SessionStmt {}

    /// ALTER SYSTEM SET.
    record AlterSystemStmt(VariableSetStmt setstmt) implements SessionStmt {}
}
