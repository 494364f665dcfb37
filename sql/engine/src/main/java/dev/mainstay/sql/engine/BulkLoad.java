package dev.mainstay.sql.engine;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.copy.CopyReader;
import dev.mainstay.sql.engine.prepare.SessionPlanContext;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.plan.RowRuleReader;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.VirtualColumns;
import dev.mainstay.sql.service.Progress;
import dev.mainstay.sql.service.Sequences;
import dev.mainstay.sql.session.Engine.StatementContext;
import dev.mainstay.sql.table.StoredTables;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Inserts the rows of COPY FROM into a table, with everything that INSERT does: defaults,
/// generated columns, domains and constraints.
final class BulkLoad implements Rows.Once {

    private static final Plan.Cost COST = new Plan.Cost(0, 0, 0, 0);

    private final Rows given;

    /// Computes each attribute from the input row; null for a dropped or generated column.
    private final @Nullable Evaluator[] values;

    private final Evaluator where;
    private final Progress progress;
    private final @Nullable Object[] row;

    /// Null for a subscription's rows, which are loaded on the leader.
    private Sequences.@Nullable Batch draws;

    /// How many rows have passed the WHERE clause.
    private long passed;

    private BulkLoad(Rows given, @Nullable Evaluator[] values, Evaluator where, Progress progress) {
        this.progress = progress;
        this.given = given;
        this.values = values;
        this.where = where;
        this.row = new @Nullable Object[values.length];
    }

    /// See [dev.mainstay.sql.session.Engine#load]. The caller closes the execution.
    static long load(
            Relation table,
            List<Integer> columns,
            Rows given,
            @Nullable Expression where,
            StatementContext work,
            StoredTables tables,
            Execution execution) {
        var input = new Plan.ValuesScan(table.name(), List.of(), table.columns().size(), COST);
        var rules = RowRuleReader.read(table, new SessionPlanContext(work.env(), tables));
        var insert =
                new Plan.Modify(
                        Query.Command.INSERT,
                        table,
                        table.name(),
                        input,
                        new int[0],
                        List.of(),
                        -1,
                        rules,
                        null,
                        null,
                        List.of(),
                        COST);
        var statement =
                new Plan.Statement(
                        Query.Command.INSERT,
                        insert,
                        List.of(),
                        0,
                        List.of(),
                        false,
                        List.of(table.oid()));
        var values = values(table, columns, work, execution);
        if (given instanceof CopyReader reader) {
            connect(reader, table, columns, values, work, execution);
        }
        var load =
                new BulkLoad(
                        given,
                        values,
                        condition(table, where, work, execution),
                        work.env().session().progress());
        var sequences = work.env().engine().sequences();
        load.draws = sequences.newBatch(() -> !callsVolatileRoutine(table, columns, where, work));
        execution.begin(statement, (_, _) -> load);
        long count = 0;
        try (var written = tables.modify(insert, execution)) {
            while (written.next() != null) {
                count++;
            }
        }
        // As in PostgreSQL, a row of a view counts even if its INSTEAD OF trigger returns NULL.
        return table.kind() == RelationKind.VIEW ? load.passed : count;
    }

    /// Returns the given rows with all of the table's columns, without storing them.
    static Rows completed(
            Relation table,
            List<Integer> columns,
            Rows given,
            StatementContext work,
            Execution execution) {
        return new BulkLoad(
                given,
                values(table, columns, work, execution),
                condition(table, null, work, execution),
                work.env().session().progress());
    }

    /// Returns whether a load calls a user's volatile function, which sees the rows loaded so far,
    /// or a built-in function that waits, during which the load would not notice other writers.
    static boolean callsVolatileRoutine(
            Relation table,
            List<Integer> columns,
            @Nullable Expression where,
            StatementContext work) {
        var expressions =
                new ArrayList<>(work.env().engine().tableRules().of(table).checks().values());
        for (var column : table.columns()) {
            if (!column.isDropped()
                    && !column.isGenerated()
                    && !columns.contains(column.number())) {
                Optional.ofNullable(analyzer(work).defaultOf(table, column))
                        .ifPresent(expressions::add);
            }
        }
        if (where != null) {
            expressions.add(analyze(table, where, work));
        }
        Predicate<Expr> isVolatile =
                part -> {
                    var routine = work.env().catalog().routine(ExprTree.function(part));
                    var builtIn = BuiltInProcedures.of(ExprTree.function(part));
                    return (routine != null && routine.volatility() == Volatility.VOLATILE)
                            || (builtIn != null && builtIn.name().matches("pg_(sleep|advisory).*"));
                };
        return expressions.stream().anyMatch(one -> ExprTree.contains(one, isVolatile));
    }

    private static @Nullable Evaluator[] values(
            Relation table, List<Integer> columns, StatementContext work, Execution execution) {
        var analyzer = analyzer(work);
        @Nullable Evaluator[] values = new @Nullable Evaluator[table.columns().size()];
        for (var column : table.columns()) {
            if (column.isDropped() || column.isGenerated()) {
                continue;
            }
            int place = columns.indexOf(column.number());
            var expression =
                    place < 0 ? analyzer.defaultOf(table, column) : given(place, column, execution);
            if (expression != null) {
                values[column.number() - 1] = Evaluators.compile(expression, execution);
            }
        }
        return values;
    }

    /// Lets the reader check domains for ON_ERROR, and replaces its DEFAULT markers in `values`.
    private static void connect(
            CopyReader reader,
            Relation table,
            List<Integer> columns,
            @Nullable Evaluator[] values,
            StatementContext work,
            Execution execution) {
        var checked = values.clone();
        reader.setDomainCheck((field, row) -> {
            var _ = requireNonNull(checked[columns.get(field) - 1]).value(row, Evaluator.NO_ROW);
        });
        for (int i = 0; i < columns.size() && reader.hasDefaultMarker(); i++) {
            int field = i;
            var column = table.columns().get(columns.get(field) - 1);
            var input = requireNonNull(values[column.number() - 1]);
            var expression = analyzer(work).defaultOf(table, column);
            Evaluator standard =
                    expression == null
                            ? (_, _) -> {
                                throw noDefault(column);
                            }
                            : Evaluators.compile(expression, execution);
            values[column.number() - 1] =
                    (row, other) -> (reader.isDefault(field) ? standard : input).value(row, other);
        }
    }

    private static SqlException noDefault(Column column) {
        return new SqlException(
                        SqlState.BAD_COPY_FILE_FORMAT, "unexpected default marker in COPY data")
                .withDetail("Column \"" + column.name() + "\" has no default value.");
    }

    /// Returns the expression for an input value, with a check of the column's domain if it has
    /// one.
    private static Expr given(int place, Column column, Execution execution) {
        var type = execution.type(column.type());
        if (type.kind() != TypeKind.DOMAIN) {
            return new Expr.Slot(0, place, column.type(), column.typmod());
        }
        var base = new Expr.Slot(0, place, type.base(), type.baseTypmod());
        return new Expr.CoerceToDomain(
                base, column.type(), column.typmod(), Expr.Form.IMPLICIT_CAST, 0);
    }

    private static Analyzer analyzer(StatementContext work) {
        return SqlEngine.analyzer(work.env());
    }

    private static Evaluator condition(
            Relation table,
            @Nullable Expression where,
            StatementContext work,
            Execution execution) {
        return Evaluators.condition(
                where == null ? null : ofRow(analyze(table, where, work)), execution);
    }

    static Expr analyze(Relation table, Expression where, StatementContext work) {
        var condition =
                analyzer(work)
                        .analyzeExpression(
                                where, table, DdlExpressionKind.COPY_WHERE, Oids.BOOL, -1);
        if (ExprTree.contains(
                condition,
                part -> part instanceof Expr.Var column && VirtualColumns.isIn(table, column))) {
            throw SqlErrors.invalidColumnReference(
                    "generated columns are not supported in COPY FROM WHERE conditions");
        }
        return condition;
    }

    private static Expr ofRow(Expr expression) {
        return expression instanceof Expr.Var column
                ? new Expr.Slot(0, column.attribute() - 1, column.type(), column.typmod())
                : ExprTree.map(expression, BulkLoad::ofRow);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        return draws == null ? read() : draws.<@Nullable Object @Nullable []>run(this::read);
    }

    private @Nullable Object @Nullable [] read() {
        for (var from = given.next(); from != null; from = given.next()) {
            for (int i = 0; i < row.length; i++) {
                var value = values[i];
                row[i] = value == null ? null : value.value(from, Evaluator.NO_ROW);
            }
            if (where.isTrue(row, Evaluator.NO_ROW)) {
                progress.add(Progress.Counter.TUPLES_DONE, 1);
                passed++;
                return row;
            }
            progress.add(Progress.Counter.TUPLES_EXCLUDED, 1);
        }
        return null;
    }

    @Override
    public void close() {
        if (draws != null) {
            draws.close();
        }
    }
}
