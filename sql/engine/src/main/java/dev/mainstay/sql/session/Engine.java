package dev.mainstay.sql.session;

import dev.mainstay.sql.analyze.BoundParameters;
import dev.mainstay.sql.analyze.VariableResolver;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.SessionStmt.ExplainStmt;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.ast.TypeName;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.SessionCatalog;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.service.EngineServices;
import dev.mainstay.sql.service.MemberRequest.AboutSessions;
import dev.mainstay.sql.service.Phases;
import dev.mainstay.sql.service.SessionServices;
import dev.mainstay.sql.service.TableActivity;
import dev.mainstay.sql.session.statement.Prepared;
import dev.mainstay.sql.session.statement.StatementSource;
import dev.mainstay.sql.setting.SessionSettings;
import dev.mainstay.sql.subscription.RemoteRelation;
import dev.mainstay.sql.subscription.TableApplier;
import dev.mainstay.sql.txn.Transaction;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The seam between a session and the parser, analyzer, planner, executor and DDL. `SqlEngine`
/// implements it in the package above, so that this package need not depend on those stages.
/// Thread-safe: all session state is passed in as [StatementContext]. Failures are `SqlException`s.
public interface Engine {

    /// The session state that one statement runs in. The statement has already begun in
    /// `transaction`.
    record StatementContext(
            Transaction transaction, SessionCatalog catalog, Env env, SessionSettings settings) {}

    /// Creates the services of a new session.
    EngineServices services(Env env, int databaseOid);

    /// Creates the dispatcher of a new session.
    Dispatcher dispatcher(SessionContext session);

    /// Creates the services through which functions reach a new session.
    SessionServices sessionServices(SessionContext session);

    /// Answers a request about this node's sessions.
    List<Map<String, @Nullable Object>> answer(Sessions sessions, AboutSessions request);

    /// Returns this node's counters for the tables of a database.
    TableActivity activity(int databaseOid);

    /// Frees what the engine keeps for dropped databases, and for dropped objects in the others.
    void retain(IntPredicate databaseExists, IntFunction<CatalogView> catalogs);

    /// Parses a text into its statements; an empty text has none.
    List<StatementSource> parse(String text, Consumer<Notice> listener);

    /// A statement's text with the constants removed, and its `queryid`, for `pg_stat_statements`.
    ///
    /// @param innerId the id of the statement within an EXPLAIN or a PREPARE; else `id`
    record Fingerprint(long id, long innerId, String text) {}

    Fingerprint fingerprint(StatementSource source);

    /// Analyzes and plans a statement that returns or changes rows.
    ///
    /// @param types the parameter types that the client specified; 0 for unspecified
    default Prepared prepare(StatementSource source, List<Integer> types, StatementContext work) {
        return prepare(source, types, null, work);
    }

    /// @param variables the variables of the enclosing function, or null
    Prepared prepare(
            StatementSource source,
            List<Integer> types,
            @Nullable VariableResolver variables,
            StatementContext work);

    /// Creates the context for evaluating expressions without a plan. The caller closes it.
    ///
    /// @param values the values of `$1`, `$2` and so on
    Execution execution(@Nullable Object[] values, StatementContext work);

    /// Resolves a type name to its oid. Fails with 42704 if there is no such type.
    int type(TypeName name, StatementContext work);

    /// Resolves a relation name. Fails with 42P01 if there is no such relation.
    Relation relation(RangeVar name, StatementContext work);

    /// Evaluates expressions without column references, and applies assignment casts to the given
    /// types.
    @Nullable Object[] evaluate(
            StatementSource source,
            List<Expression> expressions,
            List<Integer> types,
            StatementContext work);

    /// Takes the table locks that a statement needs. Returns false if DDL has changed one of its
    /// tables since the snapshot.
    ///
    /// @param mayReadOld whether to ignore such a change of a table that is only read
    boolean lockTables(Prepared prepared, boolean mayReadOld, StatementContext work);

    /// Locks a statement's tables up to the first that is not free. Returns whether it has locked
    /// all.
    boolean tryLockTables(Prepared prepared, StatementContext work);

    /// Starts a planned statement. A statement without result columns returns an empty row for each
    /// row that it changed.
    ///
    /// @param listener null unless `auto_explain` wants the plan
    PlannedRows run(
            Prepared prepared,
            @Nullable Object[] arguments,
            StatementContext work,
            @Nullable PlanListener listener);

    /// The rows of a planned statement.
    interface PlannedRows extends Rows {
        /// Returns the plan that computes the rows, whose names are those of `catalog`.
        ExecutedPlan executedPlan(CatalogView catalog);
    }

    /// The plan of one run, without the values of that run; see `PlanOutline`.
    interface ExecutedPlan {
        long shape();

        String text();
    }

    /// Hears of a statement that has ended without an error.
    interface PlanListener {
        /// @param plan formats the plan below the given properties, such as `Query Text`
        void ended(long nanos, Function<Map<String, String>, String> plan);
    }

    /// Inserts rows into a table for COPY FROM, and returns their count.
    ///
    /// @param columns the column numbers of the rows' values; other columns get their defaults
    /// @param where skips the rows for which it is not true
    long load(
            Relation table,
            List<Integer> columns,
            Rows rows,
            @Nullable Expression where,
            StatementContext work);

    /// Like [#load], but faster, for a [NewStorage]. No trigger fires, and no foreign key is
    /// checked.
    long loadSorted(Relation table, List<Integer> columns, Rows rows, StatementContext work);

    /// Returns whether a [#load] may fill a [NewStorage]. It may not if the table has rows, has
    /// such storage already, or if the load calls a function that might miss the rows loaded so
    /// far.
    boolean allowsNewStorage(
            Relation table,
            List<Integer> columns,
            @Nullable Expression where,
            StatementContext work);

    /// Prepares storage for an empty table, which nobody else sees.
    NewStorage newStorage(Relation table, StatementContext work);

    /// The storage that a COPY fills in place of an empty table's own; see `EmptyTableLoad`.
    interface NewStorage {
        /// Returns the descriptor to load.
        Relation table();

        /// Makes this storage the table's, and locks out other writers until the transaction ends.
        /// Returns false, without waiting, if another transaction uses or has changed the table.
        ///
        /// @param beginStatement takes a new snapshot
        boolean tryInstall(Runnable beginStatement);

        /// Inserts the loaded rows into the table's own storage.
        void insertRows();

        /// Gives this storage up.
        void discard();
    }

    /// Begins to apply a subscription's changes to a locked table. The caller closes the result.
    TableApplier applier(Relation table, RemoteRelation remote, StatementContext work);

    /// Analyzes the WHERE clause of a COPY FROM, only to raise its errors.
    void checkCondition(Relation table, Expression where, StatementContext work);

    /// Executes a DDL or maintenance statement. Returns the row count if the command tag has one,
    /// else -1.
    long executeDdl(StatementSource source, BoundParameters parameters, StatementContext work);

    default long executeDdl(StatementSource source, StatementContext work) {
        return executeDdl(source, BoundParameters.NONE, work);
    }

    /// Executes a statement that may commit several times: REINDEX, CLUSTER, VACUUM, or any
    /// statement with CONCURRENTLY.
    ///
    /// @param work returns the session's state in the running phase
    void executeInPhases(StatementSource source, Phases phases, Supplier<StatementContext> work);

    /// Runs the ON COMMIT actions of temporary tables. Called before the commit, if there are such
    /// tables.
    void runOnCommitActions(StatementContext work);

    /// Executes EXPLAIN. Returns one string per line in text format, and a single string in the
    /// other formats.
    List<String> explain(
            ExplainStmt statement,
            long queryId,
            Prepared prepared,
            @Nullable Object[] arguments,
            StatementContext work);
}
