package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.Indirection;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.query.CanonicalExpressions;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Turns one statement's syntax tree into a [Query]. Not to be used twice: it keeps what it learns
/// of the parameters.
public final class Analyzer {

    private final AnalysisState analysis;
    private List<Integer> parameterTypes = List.of();

    public Analyzer(AnalyzerContext context) {
        this(context, true);
    }

    private Analyzer(AnalyzerContext context, boolean expandsViews) {
        this.analysis = new AnalysisState(context, expandsViews);
    }

    /// For queries that are stored or shown, and never planned. The views that they name are not
    /// expanded, as in PostgreSQL before the rewriter, so views in a cycle can be dumped and
    /// changed.
    public static Analyzer forDefinitions(AnalyzerContext context) {
        return new Analyzer(context, false);
    }

    public Query analyze(PreparableStmt statement) {
        return guarded(() -> {
            var query = StatementAnalyzer.analyze(new QueryScope(analysis, null), statement);
            parameterTypes = analysis.parameters.settled();
            return query;
        });
    }

    /// The query of a view.
    public Query readView(Relation view) {
        return guarded(() -> ViewExpander.open(analysis, view));
    }

    /// The columns of a view that UPDATE can set, by number; null if its rows can't be changed.
    public @Nullable Set<Integer> writableColumns(Relation view) {
        return UpdatableViews.writableColumns(analysis, view);
    }

    /// The types of `$1` and on, after [#analyze].
    public List<Integer> parameterTypes() {
        return parameterTypes;
    }

    /// An expression of DDL. It may use the columns of `relation` as those of entry 1.
    ///
    /// @param type to which the value is fitted as in an assignment, or 0
    public Expr analyzeExpression(
            Expression expression,
            @Nullable Relation relation,
            DdlExpressionKind place,
            int type,
            int typmod) {
        return guarded(() ->
                StoredExpressionAnalyzer.expression(
                        analysis, relation, expression, place.kind(), type, typmod));
    }

    /// An expression in the code of a function. Null if it must run as a query, because it reads
    /// tables or groups.
    ///
    /// @param type to which the value is fitted as in an assignment, if need be by its text; 0 for
    ///   none
    public @Nullable Expr analyzeCode(Expression expression, int type, int typmod) {
        return guarded(() ->
                        Optional.ofNullable(
                                RoutineExpressionAnalyzer.analyze(
                                        analysis, expression, type, typmod)))
                .orElse(null);
    }

    /// Why rows of a view with this query can't be written as those of one table; null if they can.
    public static @Nullable String obstacleToWriting(Query view) {
        var obstacle = UpdatableViews.obstacle(view);
        boolean hasColumn =
                view.targets.stream().anyMatch(target -> target.expression() instanceof Expr.Var);
        return obstacle != null || hasColumn ? obstacle : "Views that have no updatable columns";
    }

    /// The condition of a trigger: over the columns of `old`, entry 1, and `new`, entry 2.
    public Expr triggerCondition(Expression written, Relation table) {
        return guarded(() -> StoredExpressionAnalyzer.triggerCondition(analysis, table, written));
    }

    /// As [#triggerCondition], of SQL that a descriptor keeps.
    public Expr readTriggerCondition(String sql, Relation table) {
        return guarded(() ->
                StoredExpressionAnalyzer.triggerCondition(
                        analysis.ofStoredText(), table, Parser.parseExpression(sql)));
    }

    /// Whether an assignment makes one type of the other.
    public boolean canAssign(int from, int to) {
        var value = new Expr.Param(1, false, from, -1, 0);
        return from == to
                || analysis.coercions.toTarget(value, to, -1, CoercionMode.assignment(0)) != null;
    }

    /// The first argument, which is of type `from`, fitted to another one as [#analyzeCode] does.
    public Expr conversion(int from, int to, int typmod) {
        return guarded(() ->
                RoutineExpressionAnalyzer.convert(
                        analysis, new Expr.Param(1, false, from, -1, 0), to, typmod));
    }

    /// The whole new value of `container`, a variable, after `value` was put into a place in it.
    ///
    /// @param steps subscripts and fields that lead to the place
    public Expr store(Expr container, String name, List<Indirection> steps, Expression value) {
        return guarded(
                () -> RoutineExpressionAnalyzer.store(analysis, container, name, steps, value));
    }

    /// As [#analyzeExpression], of SQL that a descriptor keeps: its names are looked up in
    /// `pg_catalog` only.
    public Expr readExpression(
            String sql,
            @Nullable Relation relation,
            DdlExpressionKind place,
            int type,
            int typmod) {
        return guarded(() ->
                StoredExpressionAnalyzer.expression(
                        analysis, relation, sql, place.kind(), type, typmod));
    }

    /// A domain's check, in which VALUE is an [Expr.CaseValue].
    public Expr readDomainCheck(String sql, int type, int typmod) {
        return guarded(() ->
                CanonicalExpressions.strip(
                        StoredExpressionAnalyzer.domainCheck(analysis, sql, type, typmod)));
    }

    /// As [#readExpression], to be written as text again: it still knows how casts were written.
    public Expr reread(
            String sql,
            @Nullable Relation relation,
            DdlExpressionKind place,
            int type,
            int typmod) {
        return guarded(() ->
                StoredExpressionAnalyzer.expression(
                        analysis.ofStoredText(),
                        relation,
                        Parser.parseExpression(sql),
                        place.kind(),
                        type,
                        typmod));
    }

    /// As [#readDomainCheck], to be written as text again.
    public Expr rereadDomainCheck(String sql, int type, int typmod) {
        return guarded(() -> StoredExpressionAnalyzer.domainCheck(analysis, sql, type, typmod));
    }

    /// A value converted for a column, as assignments do it.
    public Expr assigned(Expr value, Relation.Column column) {
        var converted =
                analysis.coercions.toTarget(
                        value, column.type(), column.typmod(), CoercionMode.assignment(0));
        if (converted == null) {
            throw new SqlException(
                    SqlState.DATATYPE_MISMATCH,
                    "column \"%s\" is of type %s but expression is of type %s"
                            .formatted(
                                    column.name(),
                                    analysis.types.name(column.type()),
                                    analysis.types.name(value.type())));
        }
        return converted;
    }

    /// What a column gets where nothing is said: by its own default, its sequence or its domain;
    /// null for NULL.
    public @Nullable Expr defaultOf(Relation relation, Relation.Column column) {
        return guarded(() -> Optional.ofNullable(ColumnDefaults.of(analysis, relation, column)))
                .orElse(null);
    }

    /// The query's depth is limited by the thread's stack; nothing is left half done.
    private static <T> T guarded(Supplier<T> work) {
        try {
            return work.get();
        } catch (StackOverflowError e) {
            throw new SqlException(SqlState.STATEMENT_TOO_COMPLEX, "stack depth limit exceeded");
        }
    }
}
