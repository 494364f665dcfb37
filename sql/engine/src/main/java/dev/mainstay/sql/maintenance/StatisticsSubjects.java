package dev.mainstay.sql.maintenance;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.AnalyzerContext;
import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.plan.TableSample;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.type.Formats;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Compiles the expressions of a table's statistics objects for one ANALYZE.
final class StatisticsSubjects {

    private final Relation table;
    private final CatalogView catalog;
    private final boolean isAutomatic;

    /// The attribute number of each value in a sampled row.
    private final int[] attributes;

    /// The oids of the objects whose expressions could not be computed.
    private final Set<Integer> failed = new HashSet<>();

    /// @param isAutomatic whether a failing expression only keeps its object's former statistics.
    ///   An automatic ANALYZE has no session, so every call of a user's function fails
    StatisticsSubjects(Relation table, CatalogView catalog, boolean isAutomatic) {
        this.table = table;
        this.catalog = catalog;
        this.isAutomatic = isAutomatic;
        attributes =
                table.columns().stream()
                        .filter(column -> !column.isDropped())
                        .mapToInt(Column::number)
                        .toArray();
    }

    List<TableSample.Subject> compile(Supplier<Execution> executions) {
        var subjects = new ArrayList<TableSample.Subject>();
        for (var object : ExtendedStatistics.of(catalog, table.oid())) {
            try {
                if (object.target() != 0) {
                    subjects.add(
                            new TableSample.Subject(
                                    object,
                                    object.expressions().stream()
                                            .map(sql -> compile(object, sql, executions.get()))
                                            .toList()));
                }
            } catch (SqlException e) {
                fail(object, e);
            }
        }
        return subjects;
    }

    private TableSample.Computed compile(
            ExtendedStatistics object, String sql, Execution execution) {
        var expression =
                new Analyzer(new AnalyzerContext(catalog, Formats.DEFAULT))
                        .readExpression(sql, table, DdlExpressionKind.STATISTICS, 0, -1);
        var read = new BitSet();
        var evaluator = Evaluators.compile(overSample(expression, read), execution);
        var collations = CollationCatalog.of(catalog);
        var collator = collations.collator(expression.type(), collations.ofType(expression.type()));
        return new TableSample.Computed(
                collator.applyTo(catalog.requireType(expression.type())),
                row -> {
                    // A sample has only the size of a large value.
                    if (failed.contains(object.oid())
                            || read.stream().anyMatch(i -> row[i] instanceof TableSample.Wide)) {
                        return new TableSample.Wide(0);
                    }
                    try {
                        return evaluator.value(row, Evaluator.NO_ROW);
                    } catch (SqlException e) {
                        fail(object, e);
                        return null;
                    }
                });
    }

    /// Rewrites an expression to read a sampled row, and adds the positions that it reads to
    /// `read`.
    private Expr overSample(Expr expression, BitSet read) {
        if (expression instanceof Expr.Var column) {
            int position = Arrays.binarySearch(attributes, column.attribute());
            read.set(position);
            return new Expr.Slot(0, position, column.type(), column.typmod());
        }
        return ExprTree.map(expression, child -> overSample(child, read));
    }

    private void fail(ExtendedStatistics object, SqlException cause) {
        if (!isAutomatic) {
            throw cause;
        }
        failed.add(object.oid());
    }

    /// Returns `fresh`, in which the objects that failed have their former statistics.
    TableStatistics withFormer(TableStatistics fresh, Supplier<@Nullable TableStatistics> former) {
        var objects = new ArrayList<>(fresh.objects());
        objects.removeIf(object -> failed.contains(object.statistics()));
        var old = failed.isEmpty() ? null : former.get();
        if (old != null) {
            old.objects().stream()
                    .filter(object -> failed.contains(object.statistics()))
                    .forEach(objects::add);
        }
        return fresh.withObjects(objects);
    }
}
