package dev.mainstay.sql.ast;

import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.kind.LockStrength;
import dev.mainstay.sql.kind.LockWaitPolicy;
import dev.mainstay.sql.kind.MergeMatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement that is analyzed and planned: SELECT, INSERT, UPDATE, DELETE, MERGE or CALL.
public sealed interface PreparableStmt extends Statement {

    /// CALL of a procedure.
    record CallStmt(Expression.FuncCall funccall) implements PreparableStmt {}

    enum SetOperation {
        NONE,
        UNION,
        INTERSECT,
        EXCEPT
    }

    enum LimitOption {
        /// There is no LIMIT.
        DEFAULT,
        COUNT,
        WITH_TIES
    }

    /// A SELECT, a VALUES list (`valuesLists` is not empty) or a set operation (`op` is not NONE).
    /// A set operation has only `all`, `larg`, `rarg` and the clauses from `sortClause` to
    /// `withClause`.
    ///
    /// @param distinctClause null without DISTINCT, empty for plain DISTINCT, else the expressions
    ///   of DISTINCT ON
    /// @param limitCount a NULL constant for LIMIT ALL
    @Copyable
    record SelectStmt(
            @Nullable List<Expression> distinctClause,
            @Nullable IntoClause intoClause,
            List<ResTarget> targetList,
            List<TableRef> fromClause,
            @Nullable Expression whereClause,
            List<Expression> groupClause,
            boolean groupDistinct,
            @Nullable Expression havingClause,
            List<WindowDef> windowClause,
            List<List<Expression>> valuesLists,
            List<SortBy> sortClause,
            @Nullable Expression limitOffset,
            @Nullable Expression limitCount,
            LimitOption limitOption,
            List<LockingClause> lockingClause,
            @Nullable WithClause withClause,
            SetOperation op,
            boolean all,
            @Nullable SelectStmt larg,
            @Nullable SelectStmt rarg)
            implements PreparableStmt, PreparableStmtSelectStmtBuilder.With {

        /// Returns `SELECT value`.
        public static SelectStmt of(Expression value) {
            var target = new ResTarget(null, List.of(), value, value.location());
            return of(List.of(target), List.of());
        }

        /// Returns `SELECT targets FROM from`, without any other clause.
        public static SelectStmt of(List<ResTarget> targets, List<TableRef> from) {
            return of(targets, from, null);
        }

        public static SelectStmt of(
                List<ResTarget> targets, List<TableRef> from, @Nullable Expression where) {
            return new SelectStmt(
                    null,
                    null,
                    targets,
                    from,
                    where,
                    List.of(),
                    false,
                    null,
                    List.of(),
                    List.of(),
                    List.of(),
                    null,
                    null,
                    LimitOption.DEFAULT,
                    List.of(),
                    null,
                    SetOperation.NONE,
                    false,
                    null,
                    null);
        }

        /// Returns the INTO clause, or null. In a set operation it belongs to the first SELECT.
        public @Nullable IntoClause into() {
            return larg == null ? intoClause : larg.into();
        }

        /// Returns the query without its INTO clause.
        public SelectStmt withoutInto() {
            return withIntoClause(null).withLarg(larg == null ? null : larg.withoutInto());
        }
    }

    /// `selectStmt` is null for DEFAULT VALUES.
    record InsertStmt(
            RangeVar relation,
            List<ResTarget> cols,
            @Nullable SelectStmt selectStmt,
            @Nullable OnConflictClause onConflictClause,
            ReturningClause returning,
            @Nullable WithClause withClause,
            OverridingKind override)
            implements PreparableStmt {}

    enum OverridingKind {
        NOT_SET,
        USER_VALUE,
        SYSTEM_VALUE
    }

    record DeleteStmt(
            RangeVar relation,
            List<TableRef> usingClause,
            @Nullable Expression whereClause,
            ReturningClause returning,
            @Nullable WithClause withClause)
            implements PreparableStmt {}

    record UpdateStmt(
            RangeVar relation,
            List<ResTarget> targetList,
            @Nullable Expression whereClause,
            List<TableRef> fromClause,
            ReturningClause returning,
            @Nullable WithClause withClause)
            implements PreparableStmt {}

    record MergeStmt(
            RangeVar relation,
            TableRef sourceRelation,
            Expression joinCondition,
            List<MergeWhenClause> mergeWhenClauses,
            ReturningClause returning,
            @Nullable WithClause withClause)
            implements PreparableStmt {}

    /// RETURNING, with the aliases of `WITH (OLD AS …, NEW AS …)`. Without the clause, `targets` is
    /// empty.
    record ReturningClause(
            List<ResTarget> targets, @Nullable String oldAlias, @Nullable String newAlias) {}

    enum MergeAction {
        UPDATE,
        DELETE,
        INSERT,
        NOTHING
    }

    /// A WHEN clause of MERGE. For INSERT, `targetList` has the columns and `values` the values
    /// (none for DEFAULT VALUES). For UPDATE, `targetList` has the assignments.
    record MergeWhenClause(
            MergeMatch match,
            MergeAction commandType,
            OverridingKind override,
            @Nullable Expression condition,
            List<ResTarget> targetList,
            List<Expression> values) {}

    /// ON CONFLICT; `targetList` and `whereClause` are those of DO UPDATE.
    record OnConflictClause(
            boolean isUpdate,
            @Nullable InferClause infer,
            List<ResTarget> targetList,
            @Nullable Expression whereClause,
            int location) {}

    /// The target of ON CONFLICT: columns and expressions, or the name of a constraint.
    record InferClause(
            List<TableElement.IndexElem> indexElems,
            @Nullable Expression whereClause,
            @Nullable String conname,
            int location) {}

    record WithClause(List<CommonTableExpr> ctes, boolean recursive, int location) {}

    /// An item of WITH. `ctematerialized` is null unless [NOT] MATERIALIZED is written.
    record CommonTableExpr(
            String ctename,
            List<String> aliascolnames,
            @Nullable Boolean ctematerialized,
            PreparableStmt ctequery,
            @Nullable CteSearchClause searchClause,
            @Nullable CteCycleClause cycleClause,
            int location) {}

    record CteSearchClause(
            List<String> searchColList,
            boolean searchBreadthFirst,
            String searchSeqColumn,
            int location) {}

    record CteCycleClause(
            List<String> cycleColList,
            String cycleMarkColumn,
            Expression cycleMarkValue,
            Expression cycleMarkDefault,
            String cyclePathColumn,
            int location) {}

    /// A locking clause such as FOR UPDATE. If `lockedRels` is empty, it applies to all tables.
    record LockingClause(
            List<RangeVar> lockedRels, LockStrength strength, LockWaitPolicy waitPolicy) {}

    /// The table that CREATE TABLE AS, SELECT INTO or CREATE MATERIALIZED VIEW creates.
    record IntoClause(
            RangeVar rel,
            List<String> colNames,
            List<DefElem> options,
            OnCommitAction onCommit,
            boolean skipData) {}

    enum OnCommitAction {
        NOOP,
        PRESERVE_ROWS,
        DELETE_ROWS,
        DROP
    }
}
