package dev.mainstay.sql.routine;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.AnalyzerContext;
import dev.mainstay.sql.analyze.Mutability;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.catalog.CatalogReads;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.LevelShift;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.QueryTree;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.query.TableUse;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Replaces calls of SQL functions by their bodies, so that the planner sees through them.
/// PostgreSQL's counterparts are `inline_function` and `inline_set_returning_function`. An instance
/// serves the planning of one statement.
///
/// All roles share the plans, so nothing here depends on privileges. The inliner records what the
/// calls would have checked, and the statement checks that at each run.
public final class SqlFunctionInliner {
    private final CatalogView catalog;
    private final Formats formats;
    private final Set<Integer> routines = new LinkedHashSet<>();
    private final Set<Integer> schemas = new LinkedHashSet<>();
    private final List<TableUse> accesses = new ArrayList<>();

    /// The set-returning functions whose bodies are being expanded, so that recursion ends.
    private final Set<Integer> active = new HashSet<>();

    public SqlFunctionInliner(CatalogView catalog, Formats formats) {
        this.catalog = catalog;
        this.formats = formats;
    }

    /// Returns the inlined functions, on which the user needs EXECUTE.
    public Set<Integer> routines() {
        return routines;
    }

    /// Returns the schemas that the inlined bodies name.
    public Set<Integer> schemas() {
        return schemas;
    }

    /// Returns the tables that the inlined bodies read. Even below a view they are read as the
    /// current user.
    public List<TableUse> accesses() {
        return accesses;
    }

    /// Returns the body of a function that is `SELECT expression`, in which `$1` is the first
    /// argument. Returns null if the function must be called.
    public @Nullable Expr expression(Expr.FunctionCall call) {
        var routine = inlinable(call);
        if (routine == null
                || routine.returnsSet()
                || (routine.isStrict() && hasNullArgument(call))) {
            return null;
        }
        return analyzed(
                routine,
                call,
                (body, analyzer) -> {
                    var written = body.expression() == null ? null : body.expression().plain();
                    var value =
                            written == null
                                    ? null
                                    : analyzer.analyzeInRoutine(written, call.type(), -1);
                    return value != null
                                    && value.type() == call.type()
                                    && !ExprTree.contains(
                                            value,
                                            part ->
                                                    part instanceof Expr.Param p
                                                            && p.number() > call.arguments().size())
                                    && isAsDeclared(routine, value)
                                    && (!routine.isStrict() || isStrict(value, call))
                            ? value
                            : null;
                });
    }

    private static boolean hasNullArgument(Expr.FunctionCall call) {
        return call.arguments().stream()
                .anyMatch(
                        argument -> argument instanceof Expr.Const known && known.value() == null);
    }

    /// An IMMUTABLE function may wrap a stable expression for an index. If it were inlined, that
    /// expression would use the index in sessions whose settings give it other values.
    private boolean isAsDeclared(Routine routine, Expr body) {
        return routine.volatility() != Volatility.IMMUTABLE
                || new Mutability(catalog).isImmutable(body);
    }

    /// Returns whether the body is NULL if any argument is.
    private boolean isStrict(Expr body, Expr.FunctionCall call) {
        for (int i = 1; i <= call.arguments().size(); i++) {
            int number = i;
            if (!ExprTree.contains(
                    body, part -> part instanceof Expr.Param p && p.number() == number)) {
                return false;
            }
        }
        return !ExprTree.contains(body, part -> !isStrictItself(part));
    }

    private boolean isStrictItself(Expr node) {
        return switch (node) {
            case Expr.Const _,
                    Expr.Param _,
                    Expr.Relabel _,
                    Expr.Collate _,
                    Expr.CoerceViaText _,
                    Expr.Field _ ->
                    true;
            case Expr.FunctionCall e -> ProcedureCatalog.get(catalog, e.function()).isStrict();
            case Expr.OperatorCall e ->
                    e.kind() == OperatorForm.PLAIN
                            && ProcedureCatalog.get(catalog, e.function()).isStrict();
            case Expr.Bool e -> e.kind() == Expr.BoolKind.NOT;
            default -> false;
        };
    }

    /// Replaces set-returning functions in FROM by subqueries, in place and at all levels.
    public void expandFrom(Query query) {
        Interrupts.check();
        QueryTree.each(
                query,
                root -> ExprTree.all(root, Expr.SubLink.class, link -> expandFrom(link.query())));
        QueryTree.eachSubquery(query, this::expandFrom);
        for (int i = 0; i < query.range.size(); i++) {
            int number = i + 1;
            if (query.range.get(i) instanceof RangeEntry.Function entry
                    && entry.calls().size() == 1
                    && !entry.hasOrdinality()
                    && entry.calls().getFirst() instanceof Expr.FunctionCall call
                    && query.rowMarks.stream().noneMatch(mark -> mark.entry() == number)) {
                query.range.set(i, expanded(entry, call));
            }
        }
    }

    private RangeEntry expanded(RangeEntry.Function entry, Expr.FunctionCall call) {
        var routine = inlinable(call);
        if (routine == null
                || !routine.returnsSet()
                || routine.isStrict()
                || routine.volatility() == Volatility.VOLATILE
                || routine.returnType() == Oids.VOID
                || active.contains(routine.oid())
                || ExprTree.contains(call, SqlFunctionInliner::mustRunOnce)) {
            return entry;
        }
        var query = analyzed(routine, call, (body, analyzer) -> query(body, analyzer, entry));
        if (query == null) {
            return entry;
        }
        query.definedBy = 0;
        accesses.addAll(AccessControl.accesses(query, catalog));
        active.add(routine.oid());
        expandFrom(query);
        active.remove(routine.oid());
        new Arguments(call.arguments()).substitute(query, 1);
        boolean isLateral = ExprTree.contains(call, part -> part instanceof Expr.Var);
        return new RangeEntry.Subquery(
                query,
                0,
                isLateral,
                entry.alias(),
                entry.columns(),
                entry.types(),
                entry.typmods());
    }

    /// Returns whether a part of an argument must not be copied into the body.
    private static boolean mustRunOnce(Expr node) {
        return node instanceof Expr.SubLink
                || node instanceof Expr.AggregateCall
                || node instanceof Expr.Grouping
                || node instanceof Expr.CoerceToDomain
                || (node instanceof Expr.FunctionCall call
                        ? call.isVolatile()
                        : ExprTree.function(node) != 0
                                && BuiltInProcedures.of(ExprTree.function(node)) == null);
    }

    /// Analyzes a body of one plain SELECT, and gives it the column types of `entry`.
    private @Nullable Query query(SqlBody body, Analyzer analyzer, RangeEntry entry) {
        if (!(body.statements().getFirst().statement().stmt()
                        instanceof PreparableStmt.SelectStmt select)
                || select.into() != null) {
            return null;
        }
        var query = analyzer.analyze(select);
        var results =
                query.targets.stream()
                        .filter(target -> !target.isJunk())
                        .map(Query.Target::expression)
                        .toList();
        // A single column of a row type may be the whole result row.
        if (results.size() != entry.types().size()
                || hasGroupingSets(query)
                || (results.size() == 1 && isRow(results.getFirst().type()))
                || AccessControl.accesses(query, catalog).stream()
                        .anyMatch(use -> use.purpose() != TableUse.Purpose.READ)) {
            return null;
        }
        var types = results.stream().map(Expr::type).toList();
        var typmods = results.stream().map(Expr::typmod).toList();
        var outer = new Query();
        outer.range.add(
                new RangeEntry.Subquery(
                        query, 0, false, entry.alias(), entry.columns(), types, typmods));
        outer.from.add(new Query.FromItem.Entry(1));
        boolean isConverted = false;
        for (int i = 0; i < types.size(); i++) {
            Expr column = new Expr.Var(1, i + 1, types.get(i), typmods.get(i), 0, 0);
            int type = entry.types().get(i);
            int typmod = entry.typmods().get(i);
            if (type != column.type() || (typmod >= 0 && typmod != column.typmod())) {
                if (!analyzer.canAssign(column.type(), type)) {
                    return null;
                }
                column =
                        new Arguments(List.of(column))
                                .substituted(analyzer.conversion(column.type(), type, typmod), 0);
                isConverted = true;
            }
            outer.targets.add(new Query.Target(column, entry.columns().get(i), 0, false, 0, 0, 0));
        }
        return isConverted ? outer : query;
    }

    /// Grouping sets tell their keys apart by comparing them, and arguments could make them equal.
    private static boolean hasGroupingSets(Query query) {
        boolean[] isFound = {query.groupingSets.size() > 1};
        QueryTree.eachSubquery(query, inner -> isFound[0] |= hasGroupingSets(inner));
        QueryTree.each(
                query,
                expression ->
                        isFound[0] |=
                                ExprTree.contains(
                                        expression,
                                        part ->
                                                part instanceof Expr.SubLink link
                                                        && hasGroupingSets(link.query())));
        return isFound[0];
    }

    private boolean isRow(int type) {
        return type == Oids.RECORD || RowTypes.of(catalog, type) != null;
    }

    /// Puts the arguments of a call in place of a body's parameters.
    private static final class Arguments {
        private final List<Expr> values;

        /// BETWEEN has the same subquery twice, and a second pass would take the statement's own
        /// parameters for the function's.
        private final Set<Query> done = Collections.newSetFromMap(new IdentityHashMap<>());

        Arguments(List<Expr> values) {
            this.values = values;
        }

        /// @param depth how many levels the query lies below the one that has the call
        void substitute(Query query, int depth) {
            if (done.add(query)) {
                QueryTree.rewrite(query, expression -> substituted(expression, depth));
                QueryTree.eachSubquery(query, inner -> substitute(inner, depth + 1));
            }
        }

        Expr substituted(Expr expression, int depth) {
            if (expression instanceof Expr.Param parameter && !parameter.isExecution()) {
                return LevelShift.raise(values.get(parameter.number() - 1), depth);
            }
            if (expression instanceof Expr.SubLink link) {
                substitute(link.query(), depth + 1);
            }
            return ExprTree.map(expression, child -> substituted(child, depth));
        }
    }

    private @Nullable Routine inlinable(Expr.FunctionCall call) {
        var routine =
                BuiltInProcedures.of(call.function()) == null
                        ? catalog.routine(call.function())
                        : null;
        boolean isPlain =
                routine != null
                        && routine.language().equals("sql")
                        && routine.kind() == RoutineKind.FUNCTION
                        // A body is analyzed with the default collation.
                        && call.arguments().stream()
                                .noneMatch(one ->
                                        one instanceof Expr.Collate mark && mark.input() != null)
                        && !routine.isSecurityDefiner()
                        && routine.settings().isEmpty()
                        && !Shape18.isOfOtherShape(routine.returnType(), catalog)
                        && routine.inputTypes().size() == call.arguments().size();
        return isPlain ? routine : null;
    }

    /// Analyzes a body of one statement by `analysis`, and records the function if that returns a
    /// result. An invalid body is left to fail when it is called.
    private <T> @Nullable T analyzed(
            Routine routine,
            Expr.FunctionCall call,
            BiFunction<SqlBody, Analyzer, @Nullable T> analysis) {
        var types = new ArrayList<Integer>();
        var given = call.arguments().iterator();
        for (var parameter : routine.parameters()) {
            int actual = parameter.isInput() ? given.next().type() : call.type();
            types.add(Oids.isPolymorphic(parameter.type()) ? actual : parameter.type());
        }
        var named = new ArrayList<Integer>();
        try {
            var body =
                    SqlBody.of(
                            new Signature(routine, types, call.type(), null, List.of()), catalog);
            var inputs = body.code().parameterTypes();
            var variables =
                    new RecordShapes(body.names(), new @Nullable Object[inputs.size()], true);
            var analyzer =
                    new Analyzer(
                            new AnalyzerContext(catalog, formats, inputs, variables)
                                    .withSchemas(named::add));
            var reads = new CatalogReads(catalog);
            var result =
                    body.statements().size() == 1
                            ? reads.<@Nullable T>record(() -> analysis.apply(body, analyzer))
                            : null;
            // A prepared statement would keep the time of a literal such as 'now'.
            if (result == null
                    || !reads.isRepeatable()
                    || analyzer.parameterTypes().size() > inputs.size()) {
                return null;
            }
            routines.add(routine.oid());
            schemas.addAll(named);
            return result;
        } catch (SqlException e) {
            if (e.isInterrupt()) {
                throw e;
            }
            return null;
        }
    }
}
