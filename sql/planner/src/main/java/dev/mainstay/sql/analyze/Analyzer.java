package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.Indirection;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.query.CanonicalExpressions;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The entry point of parse analysis: turns one statement's syntax tree into a [Query], or one
/// expression into an [Expr]. Use an instance for one statement only, because it remembers the
/// parameter types that it infers.
public final class Analyzer {

    private final AnalysisState analysis;
    private List<Integer> parameterTypes = List.of();

    public Analyzer(AnalyzerContext context) {
        this(context, true);
    }

    private Analyzer(AnalyzerContext context, boolean expandsViews) {
        this.analysis = new AnalysisState(context, expandsViews);
    }

    /// Returns an analyzer for queries that are stored or deparsed, and never planned. It does not
    /// expand views, like PostgreSQL before its rewriter, so views in a cycle can be dumped and
    /// changed.
    public static Analyzer forDefinitions(AnalyzerContext context) {
        return new Analyzer(context, false);
    }

    public Query analyze(PreparableStmt statement) {
        return StatementErrors.guardDepth(() -> {
            try {
                return analyzeIn(analysis, statement);
            } catch (SqlException e) {
                return analyzeInOtherShape(statement, e);
            }
        });
    }

    private Query analyzeIn(AnalysisState state, PreparableStmt statement) {
        var query = StatementAnalyzer.analyze(new QueryScope(state, null), statement);
        parameterTypes = state.parameters.finish();
        return collated(query);
    }

    /// Gives a statement of a routine or a definition the system relations of the other shape, for
    /// which it may have been written. Throws `failure` if that does not help.
    private Query analyzeInOtherShape(PreparableStmt statement, SqlException failure) {
        if (!mayFitOtherShape(failure)) {
            throw failure;
        }
        try {
            return analyzeIn(analysis.inOtherShape(), statement);
        } catch (SqlException _) {
            throw failure;
        }
    }

    private boolean mayFitOtherShape(SqlException failure) {
        boolean isKept = !analysis.expandsViews || analysis.context.variables() != null;
        boolean missesName =
                failure.state() == SqlState.UNDEFINED_COLUMN
                        || failure.state() == SqlState.UNDEFINED_TABLE;
        return isKept && missesName && analysis.dependsOnShape && !analysis.isStoredText();
    }

    /// Analyzes an expression of a routine. One that may fit the other shape must run as a query.
    private @Nullable Expr inRoutine(Supplier<@Nullable Expr> work) {
        try {
            return StatementErrors.guardDepth(() -> Optional.ofNullable(work.get())).orElse(null);
        } catch (SqlException e) {
            if (mayFitOtherShape(e)) {
                return null;
            }
            throw e;
        }
    }

    /// Resolves a binary operator for two values of one type.
    public BuiltInOperators.Operator operator(List<String> name, int type) {
        return new OperatorLookup(analysis).binary(name, type, type, -1);
    }

    /// Analyzes the stored definition of a view.
    public Query readView(Relation view) {
        return StatementErrors.guardDepth(
                () -> collated(analysis.ofStoredText(), ViewExpander.open(analysis, view)));
    }

    /// Returns the numbers of the view's columns that UPDATE can set, or null if the view is not
    /// updatable.
    public @Nullable Set<Integer> writableColumns(Relation view) {
        return UpdatableViews.writableColumns(analysis, view);
    }

    /// Returns the types of `$1`, `$2`, …. Call it after [#analyze].
    public List<Integer> parameterTypes() {
        return parameterTypes;
    }

    /// Analyzes an expression in DDL. It may use the columns of `relation`, as range table entry 1.
    ///
    /// @param type the type to coerce the value to, as in an assignment, or 0
    public Expr analyzeExpression(
            Expression expression,
            @Nullable Relation relation,
            DdlExpressionKind place,
            int type,
            int typmod) {
        return collated(
                relation,
                () ->
                        StoredExpressionAnalyzer.expression(
                                analysis, relation, expression, place.kind(), type, typmod));
    }

    /// Analyzes an expression in a routine's body. Returns null if the expression must run as a
    /// query, because it has a subquery, an aggregate, a window function or a set-returning
    /// function.
    ///
    /// @param type the type to coerce the value to, by an assignment cast or else through text; or
    ///   0
    public @Nullable Expr analyzeInRoutine(Expression expression, int type, int typmod) {
        var value =
                inRoutine(() ->
                        RoutineExpressionAnalyzer.analyze(analysis, expression, type, typmod));
        return value == null ? null : collated(null, () -> value);
    }

    /// Returns why a view with this query is not automatically updatable, or null if it is.
    public static @Nullable String whyNotUpdatable(Query view) {
        var obstacle = UpdatableViews.whyNotUpdatable(view);
        boolean hasColumn =
                view.targets.stream().anyMatch(target -> target.expression() instanceof Expr.Var);
        return obstacle != null || hasColumn ? obstacle : "Views that have no updatable columns";
    }

    /// Analyzes the WHEN condition of a trigger. `old` is range table entry 1, and `new` is entry
    /// 2.
    public Expr triggerCondition(Expression written, Relation table) {
        return collated(
                table, () -> StoredExpressionAnalyzer.triggerCondition(analysis, table, written));
    }

    /// Analyzes a trigger's WHEN condition that is stored as SQL in the catalog.
    public Expr readTriggerCondition(String sql, Relation table) {
        return collated(
                analysis.ofStoredText(),
                table,
                () ->
                        StoredExpressionAnalyzer.triggerCondition(
                                analysis.ofStoredText(), table, Parser.parseExpression(sql)));
    }

    /// Analyzes a condition of a policy. It becomes the WHERE of a query whose entry 1 is the
    /// table, without counting as a use of the table.
    public Query policyCondition(Expression written, Relation table) {
        return StatementErrors.guardDepth(
                () -> collated(StoredExpressionAnalyzer.policyCondition(analysis, table, written)));
    }

    /// Does the same as [#policyCondition] for SQL that is stored in the catalog.
    public Query readPolicyCondition(String sql, Relation table) {
        return StatementErrors.guardDepth(() ->
                collated(
                        analysis.ofStoredText(),
                        StoredExpressionAnalyzer.policyCondition(
                                analysis.ofStoredText(), table, Parser.parseExpression(sql))));
    }

    /// Returns true if an assignment can convert type `from` to type `to`.
    public boolean canAssign(int from, int to) {
        var value = new Expr.Param(1, false, from, -1, 0);
        return from == to
                || analysis.coercions.toTarget(value, to, -1, CoercionMode.assignment(0)) != null;
    }

    /// Returns an expression that converts `$1` from type `from` to type `to`, by an assignment
    /// cast or else through text.
    public Expr conversion(int from, int to, int typmod) {
        return StatementErrors.guardDepth(() ->
                RoutineExpressionAnalyzer.convert(
                        analysis, new Expr.Param(1, false, from, -1, 0), to, typmod));
    }

    /// Returns the new value of the variable `container` after `value` is assigned to a part of it.
    ///
    /// @param steps the subscripts and fields that select the part
    public Expr store(Expr container, String name, List<Indirection> steps, Expr value) {
        return collated(
                null,
                () -> RoutineExpressionAnalyzer.store(analysis, container, name, steps, value));
    }

    /// Analyzes an expression of a routine, and leaves a literal or a row without a type. Returns
    /// null if the expression must run as a query.
    public @Nullable Expr analyzeUncoerced(Expression expression) {
        return inRoutine(() -> RoutineExpressionAnalyzer.uncoerced(analysis, expression));
    }

    /// Does the same as [#analyzeExpression] for SQL that is stored in the catalog. Unqualified
    /// names are looked up in `pg_catalog` only.
    public Expr readExpression(
            String sql,
            @Nullable Relation relation,
            DdlExpressionKind place,
            int type,
            int typmod) {
        return collated(
                analysis.ofStoredText(),
                relation,
                () ->
                        StoredExpressionAnalyzer.expression(
                                analysis, relation, sql, place.kind(), type, typmod));
    }

    /// Analyzes the stored check of a domain. VALUE becomes an [Expr.CaseValue].
    public Expr readDomainCheck(String sql, int type, int typmod) {
        return collated(
                analysis.ofStoredText(),
                null,
                () ->
                        CanonicalExpressions.strip(
                                StoredExpressionAnalyzer.domainCheck(analysis, sql, type, typmod)));
    }

    /// Does the same as [#readExpression], but keeps how casts were written, for deparsing.
    public Expr readForDeparse(
            String sql,
            @Nullable Relation relation,
            DdlExpressionKind place,
            int type,
            int typmod) {
        return StatementErrors.guardDepth(() ->
                StoredExpressionAnalyzer.asWritten(
                        analysis.ofStoredText(), relation, sql, place.kind(), type, typmod));
    }

    /// Analyzes a stored expression after a column of `relation` has changed its type. Overloads
    /// are chosen anew.
    public Expr readRetyped(String sql, Relation relation, DdlExpressionKind place) {
        return StatementErrors.guardDepth(() ->
                StoredExpressionAnalyzer.asWritten(
                        analysis.ofRetypedText(), relation, sql, place.kind(), 0, -1));
    }

    /// Does the same as [#readDomainCheck], but keeps how casts were written, for deparsing.
    public Expr readDomainCheckForDeparse(String sql, int type, int typmod) {
        return StatementErrors.guardDepth(
                () -> StoredExpressionAnalyzer.domainCheck(analysis, sql, type, typmod));
    }

    /// Coerces the value of a stored expression to another type, in place of the implicit casts
    /// that it had. Returns null if an assignment cannot convert the value.
    public @Nullable Expr reassigned(Expr value, int type, int typmod) {
        return analysis.coercions.toTarget(
                ExpressionEquality.withoutImplicitCasts(value),
                type,
                typmod,
                CoercionMode.assignment(0));
    }

    /// Coerces a value to a column's type, as an assignment does.
    public Expr coerceToColumn(Expr value, Column column) {
        var converted =
                analysis.coercions.toTarget(
                        value, column.type(), column.typmod(), CoercionMode.assignment(0));
        if (converted == null) {
            throw SqlErrors.typeMismatch(
                    "column \"%s\" is of type %s but expression is of type %s"
                            .formatted(
                                    column.name(),
                                    analysis.types.name(column.type()),
                                    analysis.types.name(value.type())));
        }
        return converted;
    }

    /// Returns a column's default: its own, its identity sequence's or its domain's. Null means
    /// NULL.
    public @Nullable Expr defaultOf(Relation relation, Column column) {
        return StatementErrors.guardDepth(
                        () -> Optional.ofNullable(ColumnDefaults.of(analysis, relation, column)))
                .map(value -> collated(analysis.ofStoredText(), relation, () -> value))
                .orElse(null);
    }

    /// Returns the collation of an analyzed expression over a table, or 0 if it has none.
    public int collationOf(Expr expression, @Nullable Relation relation) {
        return QueryCollations.ofTable(analysis.ofStoredText(), relation)
                .derive(expression)
                .usable();
    }

    /// Returns the collation of each target of an analyzed query; 0 for a target that has none.
    public List<Integer> collationsOf(Query query) {
        return new QueryCollations(analysis, query)
                .bind().stream().map(DerivedCollation::determinate).toList();
    }

    private Query collated(Query query) {
        return collated(analysis, query);
    }

    private Query collated(AnalysisState state, Query query) {
        if (new CollationUse(analysis).isIn(query)) {
            var _ = new QueryCollations(state, query).bind();
        }
        return query;
    }

    private Expr collated(@Nullable Relation relation, Supplier<Expr> work) {
        return collated(analysis, relation, work);
    }

    private Expr collated(AnalysisState state, @Nullable Relation relation, Supplier<Expr> work) {
        return StatementErrors.guardDepth(() -> {
            var value = work.get();
            boolean isUsed = new CollationUse(analysis).isIn(value, relation);
            return isUsed ? QueryCollations.ofTable(state, relation).bind(value) : value;
        });
    }
}
