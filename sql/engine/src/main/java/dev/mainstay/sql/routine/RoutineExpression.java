package dev.mainstay.sql.routine;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.ColumnRef;
import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.catalog.CatalogReads;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.expression.ConstantFolding;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.largeobject.LargeObjectFunctions;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.type.NamedTypes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An expression in a routine. A simple expression is evaluated directly; any other, such as one
/// that reads tables, runs as a SELECT.
final class RoutineExpression {

    private static final String SELECT = "SELECT ";

    private final String text;
    private final VariableScope names;
    private final int number;

    /// The type to coerce the value to, or 0.
    private final int wanted;

    private final int typmod;
    private final RawStmt query;
    private final @Nullable Expression plain;

    private @Nullable Expr expression;
    private Map<Integer, NamedTypes> shapes = Map.of();
    private @Nullable EmbeddedSql command;
    private int type;
    private boolean isReusable = true;

    /// The catalog's epoch and search path under which `expression` was analyzed.
    private long epoch;

    private List<Integer> path = List.of();

    /// @param number the index among the routine's expressions
    RoutineExpression(String text, VariableScope names, int number, int wanted, int typmod) {
        this.text = text;
        this.names = names;
        this.number = number;
        this.wanted = wanted;
        this.typmod = typmod;
        query = parse(text);
        plain = plain(query);
    }

    /// Returns the expression of `SELECT expression`, or null if the query has any other clause.
    static @Nullable RoutineExpression of(
            RawStmt query, String text, VariableScope names, int wanted) {
        var formula = new RoutineExpression(query, text, names, wanted);
        return formula.plain == null ? null : formula;
    }

    private RoutineExpression(RawStmt query, String text, VariableScope names, int wanted) {
        this.text = text;
        this.names = names;
        this.number = 0;
        this.wanted = wanted;
        this.typmod = -1;
        this.query = query;
        this.plain = plain(query);
    }

    /// Returns true if the expression can be evaluated without running a query.
    boolean isSimple(Frame frame) {
        if (command == null && !isAnalyzed(frame)) {
            analyze(frame);
        }
        return command == null;
    }

    /// Returns false if a name in the expression may mean something else by now.
    private boolean isAnalyzed(Frame frame) {
        var catalog = frame.catalog();
        return expression != null
                && epoch == catalog.epoch()
                && path.equals(catalog.searchPath())
                && RecordShapes.stillMatch(shapes, frame.values);
    }

    private static RawStmt parse(String text) {
        try {
            var statements = Parser.parse(SELECT + text);
            if (statements.size() == 1) {
                return statements.getFirst();
            }
            throw SqlErrors.syntax("syntax error at end of input");
        } catch (SqlException e) {
            throw placed(e, text);
        }
    }

    private static SqlException placed(SqlException error, String text) {
        int position = error.fields().position();
        return position == 0 || error.fields().query() != null
                ? error
                : error.withoutPosition()
                        .at(Math.max(1, position - SELECT.length()))
                        .withQuery(text);
    }

    /// Returns the only target of a SELECT without other clauses, or null.
    private static @Nullable Expression plain(RawStmt query) {
        if (!(query.stmt() instanceof SelectStmt select) || select.targetList().size() != 1) {
            return null;
        }
        var value = select.targetList().getFirst().val();
        boolean isPlain =
                select.fromClause().isEmpty()
                        && select.whereClause() == null
                        && select.groupClause().isEmpty()
                        && select.havingClause() == null
                        && select.windowClause().isEmpty()
                        && select.valuesLists().isEmpty()
                        && select.sortClause().isEmpty()
                        && select.distinctClause() == null
                        && select.limitCount() == null
                        && select.limitOffset() == null
                        && select.lockingClause().isEmpty()
                        && select.withClause() == null
                        && select.into() == null
                        && select.larg() == null
                        && !(value instanceof ColumnRef reference && reference.star());
        return isPlain ? value : null;
    }

    /// Returns whether a new analysis would give the same expression.
    boolean isReusable() {
        return isReusable;
    }

    String text() {
        return text;
    }

    @Nullable Expression plain() {
        return plain;
    }

    /// Returns the type of the last computed value.
    int type() {
        return type;
    }

    boolean isTrue(Frame frame) {
        return value(frame) instanceof Boolean truth && truth;
    }

    @SuppressWarnings("ReferenceEquality")
    @Nullable Object value(Frame frame) {
        if (!isSimple(frame)) {
            return runAsQuery(frame);
        }
        var known = Objects.requireNonNull(expression);
        var evaluator = frame.evaluators[number];
        if (evaluator == null || frame.analyses[number] != known) {
            evaluator = compile(folded(known, frame), frame);
            frame.analyses[number] = known;
            frame.evaluators[number] = evaluator;
        }
        return evaluator.value(Evaluator.NO_ROW, Evaluator.NO_ROW);
    }

    static Evaluator compile(Expr known, Frame frame) {
        var evaluator = frame.compile(known);
        if (!callsStableFunction(known, frame.catalog())) {
            return evaluator;
        }
        return (left, right) -> {
            frame.host.refreshSnapshot();
            return evaluator.value(left, right);
        };
    }

    /// Folds constants ahead of time, as PostgreSQL does. An error in folding has another context
    /// than one at run time.
    private Expr folded(Expr known, Frame frame) {
        if (known instanceof Expr.Const || known instanceof Expr.Param) {
            return known;
        }
        try {
            var value = ConstantFolding.fold(known, frame.execution());
            return value == null ? known : value;
        } catch (SqlException e) {
            throw addContext(e);
        }
    }

    private SqlException addContext(SqlException error) {
        return ErrorContext.within(placed(error, text), "SQL expression \"" + text + "\"");
    }

    /// Returns true if the expression calls a function that reads with its caller's snapshot: a
    /// user's function that is not VOLATILE, or one that reads a large object.
    private static boolean callsStableFunction(Expr expression, CatalogView catalog) {
        return ExprTree.contains(
                expression,
                part ->
                        ExprTree.function(part) != 0
                                && usesSnapshot(ExprTree.function(part), catalog));
    }

    private static boolean usesSnapshot(int function, CatalogView catalog) {
        var builtIn = BuiltInProcedures.of(function);
        return builtIn == null
                ? ProcedureCatalog.get(catalog, function).volatility() != Volatility.VOLATILE
                : LargeObjectFunctions.USING_SNAPSHOT.contains(builtIn.source());
    }

    private void analyze(Frame frame) {
        if (plain != null) {
            var seen = new RecordShapes(names, frame.values, false);
            try {
                var written = plain;
                var reads = new CatalogReads(frame.catalog());
                expression =
                        reads.<@Nullable Expr>record(() ->
                                frame.analyzer(seen).analyzeInRoutine(written, wanted, typmod));
                isReusable = reads.isRepeatable();
            } catch (SqlException e) {
                throw addContext(e);
            }
            shapes = seen.used();
            epoch = frame.catalog().epoch();
            path = frame.catalog().searchPath();
        }
        if (expression == null) {
            command = new EmbeddedSql(SELECT + text, query);
            type = wanted;
        } else {
            type = expression.type();
        }
    }

    /// Runs the expression as a query, and returns its single value.
    private @Nullable Object runAsQuery(Frame frame) {
        if (command == null) {
            throw new AssertionError(text);
        }
        try {
            var bindings =
                    new RoutineHost.Bindings(
                            frame.code.parameterTypes(),
                            new RecordShapes(names, frame.values, false),
                            frame.values);
            frame.setCurrentSql(text);
            var result = frame.host.run(command, bindings, false);
            try (var rows = result.rows()) {
                var columns = result.columns();
                if (columns == null || columns.size() != 1) {
                    throw SqlErrors.syntax(
                            "query \"%s\" returned %d columns"
                                    .formatted(text, columns == null ? 0 : columns.size()));
                }
                var row = rows.next();
                @Nullable Object value = row == null ? null : row[0];
                if (row != null && rows.next() != null) {
                    throw new SqlException(
                            SqlState.CARDINALITY_VIOLATION,
                            "query \"" + text + "\" returned more than one row");
                }
                int actual = columns.getFirst().type().oid();
                type = wanted == 0 ? actual : wanted;
                return wanted == 0 ? value : frame.coerce(value, actual, wanted, typmod);
            }
        } catch (SqlException e) {
            throw addContext(e);
        }
    }
}
