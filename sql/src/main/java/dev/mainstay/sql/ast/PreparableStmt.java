package dev.mainstay.sql.ast;

import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.kind.LockStrength;
import dev.mainstay.sql.kind.LockWaitPolicy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The statements that are planned: SELECT and what changes rows.
public sealed interface PreparableStmt extends Statement {

    @Nullable WithClause withClause();

    /// CALL of a procedure.
    record CallStmt(Expression.FuncCall funccall) implements PreparableStmt {
        @Override
        public @Nullable WithClause withClause() {
            return null;
        }
    }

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

    /// A SELECT, VALUES (`valuesLists` is not empty) or a set operation (`op` is not NONE: `larg`
    /// and `rarg` are set, and besides them only the clauses from `sortClause` to `withClause`).
    ///
    /// @param distinctClause null without DISTINCT, empty for DISTINCT, else that of DISTINCT ON
    /// @param limitCount a NULL constant for LIMIT ALL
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
            implements PreparableStmt {

        /// `SELECT value`.
        public static SelectStmt of(Expression value) {
            var target = new ResTarget(null, List.of(), value, value.location());
            return of(List.of(target), List.of());
        }

        /// `SELECT targets FROM from`, without any other clause.
        public static SelectStmt of(List<ResTarget> targets, List<TableRef> from) {
            return new SelectStmt(
                    null,
                    null,
                    targets,
                    from,
                    null,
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

        /// The new table that the rows go into: the first SELECT of a set operation names it.
        public @Nullable IntoClause into() {
            return larg == null ? intoClause : larg.into();
        }

        /// The query alone, of SELECT INTO.
        public SelectStmt withoutInto() {
            return new SelectStmt(
                    distinctClause,
                    null,
                    targetList,
                    fromClause,
                    whereClause,
                    groupClause,
                    groupDistinct,
                    havingClause,
                    windowClause,
                    valuesLists,
                    sortClause,
                    limitOffset,
                    limitCount,
                    limitOption,
                    lockingClause,
                    withClause,
                    op,
                    all,
                    larg == null ? null : larg.withoutInto(),
                    rarg);
        }
    }

    /// `selectStmt` is null for DEFAULT VALUES.
    record InsertStmt(
            RangeVar relation,
            List<ResTarget> cols,
            @Nullable SelectStmt selectStmt,
            @Nullable OnConflictClause onConflictClause,
            List<ResTarget> returningList,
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
            List<ResTarget> returningList,
            @Nullable WithClause withClause)
            implements PreparableStmt {}

    record UpdateStmt(
            RangeVar relation,
            List<ResTarget> targetList,
            @Nullable Expression whereClause,
            List<TableRef> fromClause,
            List<ResTarget> returningList,
            @Nullable WithClause withClause)
            implements PreparableStmt {}

    record MergeStmt(
            RangeVar relation,
            TableRef sourceRelation,
            Expression joinCondition,
            List<MergeWhenClause> mergeWhenClauses,
            @Nullable WithClause withClause)
            implements PreparableStmt {}

    enum MergeAction {
        UPDATE,
        DELETE,
        INSERT,
        NOTHING
    }

    /// `values` are those of INSERT, empty for DEFAULT VALUES; `targetList` its columns, or the
    /// assignments of UPDATE.
    record MergeWhenClause(
            boolean matched,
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

    /// What a conflict is about: columns and expressions, or a constraint's name.
    record InferClause(
            List<TableElement.IndexElem> indexElems,
            @Nullable Expression whereClause,
            @Nullable String conname,
            int location) {}

    record WithClause(List<CommonTableExpr> ctes, boolean recursive, int location) {}

    /// `ctematerialized` is null where nothing is said.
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

    /// FOR UPDATE and its like; without `lockedRels` for all tables.
    record LockingClause(
            List<RangeVar> lockedRels, LockStrength strength, LockWaitPolicy waitPolicy) {}

    /// The table that CREATE TABLE AS, SELECT INTO or CREATE MATERIALIZED VIEW makes.
    record IntoClause(
            RangeVar rel,
            List<String> colNames,
            @Nullable String accessMethod,
            List<DefElem> options,
            OnCommitAction onCommit,
            @Nullable String tableSpaceName,
            boolean skipData) {}

    enum OnCommitAction {
        NOOP,
        PRESERVE_ROWS,
        DELETE_ROWS,
        DROP
    }
}
