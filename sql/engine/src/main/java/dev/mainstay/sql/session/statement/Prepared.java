package dev.mainstay.sql.session.statement;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.service.TableActivity;
import dev.mainstay.sql.setting.SessionSettings;
import dev.mainstay.sql.txn.ReadProof;
import java.util.List;
import java.util.function.Supplier;

/// A planned statement. Immutable, and shared between sessions.
public interface Prepared {

    /// Throws the error that planning found, if any, such as a division by a constant zero.
    void check();

    /// Returns the resolved type of each parameter.
    List<Integer> parameterTypes();

    /// Returns the result columns. There are none for DML without RETURNING, and none for a SELECT
    /// with an empty target list; [#returnsRows] tells the two apart.
    List<ResultColumn> columns();

    boolean returnsRows();

    /// Returns the tables whose row keys a cursor's rows have behind the result columns.
    List<Integer> keyedTables();

    /// Whether the statement reads the relation and writes nothing, so that it runs only as its
    /// rows are fetched.
    boolean isQueryOf(int relation);

    /// Whether the statement writes or locks rows, or only calls a user's function that may.
    boolean mayLockRows(Supplier<CatalogView> catalog);

    /// Whether the statement neither writes nor locks rows, except in temporary tables.
    boolean isReadOnly();

    /// Returns when the statement's snapshot must be proven fresh.
    ReadProof proof();

    /// Whether the statement only reports on the node or the cluster, and so may do without a proof
    /// that cannot be had.
    boolean isDiagnostic();

    /// Whether the statement may run before the transaction's predecessors have committed: see
    /// `Predecessors`.
    boolean isSpeculative();

    /// Returns the epoch of the catalog in which the statement was planned.
    long catalogEpoch();

    /// Whether the plan is right in this catalog, with its search path.
    boolean isValidIn(CatalogView catalog);

    /// Whether the plan has the row level security policies that apply to the current role.
    boolean suitsRole(Env env);

    /// Whether later statements with the same text may run this plan; see
    /// `CatalogReads.noteUnrepeatable`.
    boolean isReusable();

    /// Whether each run is planned again for its parameter values.
    boolean usesCustomPlans(SessionSettings settings);

    /// Whether the tables may have grown so much since planning that another plan is better.
    boolean isOutdated(TableActivity tables);
}
