package dev.mainstay.sql.table.rewrite;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.txn.Transaction;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The operations on stored rows that DDL needs. The caller holds the tables' locks. Errors are
/// PostgreSQL's.
public interface TableRewrite {

    /// The running DDL statement; `catalog` includes its changes so far.
    record Context(Transaction transaction, CatalogView catalog, Env env) {}

    /// Declares that the transaction is about to write under a newly allocated storage number.
    void begin(Transaction transaction, int storage);

    /// Builds the entries of a new index. Throws 23505 `could not create unique index "…"` for
    /// duplicates. An index that is not valid yet is built from the statement's snapshot, since the
    /// table's writers go on.
    void fill(Context context, Relation table, Index index);

    /// Throws 23P01 if two rows violate an exclusion constraint. The table's writers may go on.
    ///
    /// @param index the constraint's index or its copy, with an entry for every row
    void checkExclusion(Context context, Relation table, Index index);

    /// Returns whether every row is stored under the key that it has in a version of the table's
    /// primary index.
    boolean hasRowsInPlace(Context context, Relation table, Index primary);

    /// Validates all rows against a CHECK constraint (23514) or a foreign key (23503).
    void check(Context context, Relation table, Constraint constraint);

    /// Returns whether all rows of a partition lie within its bound and those of its ancestors.
    boolean fitsBounds(Context context, Relation partition);

    /// Throws 23503 if a row of the table refers by this key to a row of the key's partition.
    void checkUnreferenced(Context context, Relation table, Constraint key);

    /// Throws 23502 if one of the columns contains a NULL.
    void checkNotNull(Context context, Relation table, List<Integer> columns);

    /// Returns whether a condition is false for a row. It reads the row as range table entry 1.
    boolean isFalseForAnyRow(Context context, Relation table, Expr condition);

    /// Returns the rows of a small query.
    List<@Nullable Object[]> select(Context context, Query query);

    /// Evaluates an expression that refers to no column.
    @Nullable Object evaluate(Context context, Expr expression);

    /// Copies the rows of `before` into `after`, which has new storage numbers, and builds all its
    /// indexes.
    ///
    /// @param values expressions for the changed columns of `after`. They read the old row as range
    ///   table entry 1; a generated column with a constant here is computed anew. Other columns
    ///   keep their value, and added columns are NULL
    void rewrite(Context context, Relation before, Relation after, Map<Integer, Expr> values);

    /// Inserts the rows of a query into a new table, matching columns by position. Returns their
    /// number.
    long fill(Context context, Relation table, Query query);

    /// Makes a table's rows equal to those of a query, and writes only the rows that differ.
    void refresh(Context context, Relation table, Query query);

    /// Deletes the rows of a table or the entries of an index one by one. Returns false, and
    /// deletes nothing, if there are more than `count`.
    boolean clear(Context context, int storage, int count);

    /// Deletes all rows of a table or entries of an index as one key range.
    ///
    /// @param isRetained whether readers of the past may need the range
    void discard(Context context, int storage, boolean isRetained);

    /// Copies the rows and index entries of a table in another database to the new storage numbers
    /// of `to`.
    void copy(Context source, Relation from, Transaction target, Relation to);
}
