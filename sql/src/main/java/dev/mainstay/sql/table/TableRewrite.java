package dev.mainstay.sql.table;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.txn.Transaction;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What DDL asks of stored rows. It holds the tables' locks; errors are those that PostgreSQL
/// gives.
public interface TableRewrite {

    /// The statement at work; `catalog` has what it has changed so far.
    record Work(Transaction transaction, CatalogView catalog, Env env) {}

    /// From now on this transaction writes under a new storage number.
    void begin(Transaction transaction, int storage);

    /// Makes the entries of a new index: 23505 `could not create unique index "…"`.
    void fill(Work work, Relation table, Relation.Index index);

    /// Whether every row has the same key in an index and in another version of that index.
    boolean hasSameKeys(Work work, Relation table, Relation.Index index, Relation.Index other);

    /// Checks all rows against a CHECK or a foreign key: 23514 `check constraint "…" of relation
    /// "…" is violated by some row`, 23503.
    void check(Work work, Relation table, Relation.Constraint constraint);

    /// 23502 `column "…" of relation "…" contains null values`.
    void checkNotNull(Work work, Relation table, List<Integer> columns);

    /// The value of an expression without columns, once.
    @Nullable Object evaluate(Work work, Expr expression);

    /// Writes the rows of `before` again as those of `after`, which has new storage numbers, and
    /// fills all its indexes.
    ///
    /// @param values what columns of `after` become, from the old row as entry 1, or if generated
    ///   from the new one; others keep their value, and those that `before` has not are NULL
    void rewrite(Work work, Relation before, Relation after, Map<Integer, Expr> values);

    /// Writes the rows of a query into a new table, columns in their order; answers how many.
    long fill(Work work, Relation table, Query query);

    /// Deletes the rows of a table or the entries of an index one by one, if there are at most
    /// `count`; else false.
    boolean clear(Work work, int storage, int count);

    /// Gives up the rows of a table or the entries of an index.
    void discard(Work work, int storage);
}
