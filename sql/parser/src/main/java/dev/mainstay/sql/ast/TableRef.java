package dev.mainstay.sql.ast;

import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.TableElement.ColumnDef;
import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.kind.Persistence;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An item of FROM.
public sealed interface TableRef {

    @Nullable Alias alias();

    /// @param fieldNames only in stored SQL, after AS: the columns' names in the item's whole row,
    ///   where `colnames` had to differ from them to be unambiguous
    record Alias(String aliasname, List<String> colnames, List<String> fieldNames) {
        public Alias(String aliasname, List<String> colnames) {
            this(aliasname, colnames, List.of());
        }
    }

    /// The name of a relation, in FROM or in DDL.
    ///
    /// @param inh false for ONLY, which excludes descendants
    @Copyable
    record RangeVar(
            @Nullable String catalogname,
            @Nullable String schemaname,
            String relname,
            boolean inh,
            Persistence relpersistence,
            @Nullable Alias alias,
            int location)
            implements TableRef, TableRefRangeVarBuilder.With {

        public RangeVar withPersistence(Persistence persistence) {
            return withRelpersistence(persistence);
        }

        /// Returns the name as error messages show it.
        public String text() {
            var name = schemaname == null ? relname : schemaname + "." + relname;
            return catalogname == null ? name : catalogname + "." + name;
        }
    }

    /// `relation FOR SYSTEM_TIME AS OF point`
    record RangeTableAsOf(RangeVar relation, Expression point) implements TableRef {
        @Override
        public @Nullable Alias alias() {
            return relation.alias();
        }
    }

    record RangeSubselect(boolean lateral, SelectStmt subquery, @Nullable Alias alias)
            implements TableRef {}

    /// One or more functions in FROM. `coldeflist` is set for `f() AS t(a int, …)`.
    record RangeFunction(
            boolean lateral,
            boolean ordinality,
            boolean isRowsfrom,
            List<RowsFromItem> functions,
            @Nullable Alias alias,
            List<ColumnDef> coldeflist)
            implements TableRef {}

    /// One function of a [RangeFunction].
    record RowsFromItem(Expression function, List<ColumnDef> coldeflist) {}

    /// `XMLTABLE(…)`
    record RangeTableFunc(@Nullable Alias alias) implements TableRef {}

    enum JoinType {
        INNER,
        LEFT,
        FULL,
        RIGHT
    }

    /// A join. A CROSS JOIN is an inner one without `quals`. `joinUsingAlias` names the merged
    /// columns, `alias` the whole parenthesised join.
    @Copyable
    record JoinExpr(
            JoinType jointype,
            boolean isNatural,
            TableRef larg,
            TableRef rarg,
            List<String> usingClause,
            @Nullable Alias joinUsingAlias,
            @Nullable Expression quals,
            @Nullable Alias alias)
            implements TableRef, TableRefJoinExprBuilder.With {}

    /// `relation TABLESAMPLE method (args) [REPEATABLE (repeatable)]`
    record RangeTableSample(
            TableRef relation,
            List<String> method,
            List<Expression> args,
            @Nullable Expression repeatable,
            int location)
            implements TableRef {
        @Override
        public @Nullable Alias alias() {
            return relation.alias();
        }
    }
}
