package dev.mainstay.sql.session;

import dev.mainstay.sql.analyze.VariableResolver;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.SessionStmt.ExplainStmt;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.ast.TypeName;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.SessionCatalog;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.service.EngineServices;
import dev.mainstay.sql.setting.SessionSettings;
import dev.mainstay.sql.txn.ReadProof;
import dev.mainstay.sql.txn.Transaction;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What a session asks of parser, analyzer, planner, executor and DDL. Any thread; all that belongs
/// to one session comes as [Work]. Failures are `SqlException`s.
public interface Engine {

    /// The surroundings of one statement. The transaction has begun it.
    record Work(
            Transaction transaction, SessionCatalog catalog, Env env, SessionSettings settings) {}

    /// Creates the services of a new session.
    EngineServices services(Env env);

    /// The statements of a text, none of an empty one.
    List<StatementSource> parse(String text, Consumer<Notice> listener);

    /// A statement without its constants, and the number that all of this kind have.
    record Kind(long id, String text) {}

    Kind kindOf(StatementSource source);

    /// Resolves and plans a statement that gives or changes rows.
    ///
    /// @param types of its parameters as far as they are said; 0 is not said
    default Prepared prepare(StatementSource source, List<Integer> types, Work work) {
        return prepare(source, types, null, work);
    }

    /// @param variables of the function in whose code it stands, or null
    Prepared prepare(
            StatementSource source,
            List<Integer> types,
            @Nullable VariableResolver variables,
            Work work);

    /// What expressions without a plan are computed in; the caller closes it.
    ///
    /// @param values of `$1` and on
    Execution execution(@Nullable Object[] values, Work work);

    /// The oid of a type as it was written; 42704 if there is none.
    int type(TypeName name, Work work);

    /// The relation that a name means; 42P01 if there is none.
    Relation relation(RangeVar name, Work work);

    /// The values of expressions without columns, converted to these types as by an assignment.
    @Nullable Object[] evaluate(
            StatementSource source, List<Expression> expressions, List<Integer> types, Work work);

    /// Takes the table locks that a statement needs. False if DDL has changed one of its tables
    /// since the snapshot.
    ///
    /// @param mayReadOld whether such a change does not matter for a table that is only read
    boolean claim(Prepared prepared, boolean mayReadOld, Work work);

    /// Begins to run it. A statement without columns gives an empty row for each that it changed.
    Rows run(Prepared prepared, @Nullable Object[] arguments, Work work);

    /// Writes rows into a table, as COPY does; answers how many.
    ///
    /// @param columns numbers of the columns that the rows have, in their order; others get their
    ///   defaults
    /// @param where rows for which it does not hold are left out
    long load(
            Relation table,
            List<Integer> columns,
            Rows rows,
            @Nullable Expression where,
            Work work);

    /// Throws what [#load] would about its condition, and does nothing else.
    void checkCondition(Relation table, Expression where, Work work);

    /// Carries out a statement that changes the catalog, or looks after the database. Answers the
    /// number of rows for those whose tag has one, else -1.
    long define(StatementSource source, Work work);

    /// Does what temporary tables do when their transaction commits. Called before, if there are
    /// such tables.
    void finish(Work work);

    /// The plan as text, a line a row, or one row in the other formats.
    List<String> explain(
            ExplainStmt statement, Prepared prepared, @Nullable Object[] arguments, Work work);

    /// A planned statement. Immutable, for any session.
    interface Prepared {

        /// Throws what was found out while it was planned, as a division by a constant zero.
        void check();

        /// One a parameter, all known.
        List<Integer> parameterTypes();

        /// What it gives; empty for INSERT and its like without RETURNING, and for a SELECT of
        /// nothing: [#givesRows] tells them apart.
        List<ResultColumn> columns();

        boolean givesRows();

        /// Whether it reads the relation and writes nothing, so that it runs as its rows are
        /// fetched.
        boolean isQueryOf(int relation);

        /// Whether it neither writes nor locks, but for temporary tables.
        boolean isReadOnly();

        /// When its snapshot must be shown to contain all that was acknowledged.
        ReadProof proof();

        /// Plans of another epoch are made again.
        long catalogEpoch();

        /// Whether the tables may have grown so much since that another plan is better.
        default boolean isOutdated() {
            return false;
        }
    }
}
