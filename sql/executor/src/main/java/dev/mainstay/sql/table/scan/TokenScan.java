package dev.mainstay.sql.table.scan;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StepStatistics;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.index.TokenIndex;
import dev.mainstay.sql.index.TokenQuery;
import dev.mainstay.sql.plan.IndexBoundValues;
import dev.mainstay.sql.plan.IndexRecheck;
import dev.mainstay.sql.plan.tree.IndexCondition;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.table.statistics.TableCounts;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.RelationCounts.Kind;
import dev.mainstay.sql.type.PgArray;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Reads rows through an index of tokens, in the order of their keys. The plan's filter rechecks
/// every condition. PostgreSQL's counterparts are the bitmap index scan and the bitmap heap scan.
public final class TokenScan implements Rows {

    private final Plan.IndexScan plan;
    private final ScanSource source;
    private final Execution execution;
    private final @Nullable StepStatistics actual;
    private final TableCounts.Counts counts;
    private final TokenIndex tokens;
    private final ScanProjection shape;
    private final Evaluator filter;

    /// The part of the filter that repeats the index conditions; null unless the scan is measured.
    private final @Nullable Evaluator recheck;

    private final List<Evaluator[]> operands = new ArrayList<>();

    /// The operands' values when the search began. The filter rechecks against these, also if the
    /// settings change between two FETCHes.
    private final @Nullable Object[] sought;

    private @Nullable FoundRows found;

    /// Rows that were read and are not yet in `counts`.
    private long read;

    public TokenScan(
            Plan.IndexScan plan,
            ScanSource source,
            Execution execution,
            TableCounts.Counts counts) {
        this.plan = plan;
        this.source = source;
        this.execution = execution;
        actual = execution.statistics(plan);
        this.counts = counts;
        tokens = Objects.requireNonNull(source.layout().keys(plan.index().oid()).tokens());
        shape = new ScanProjection(source, plan.columns());
        sought = new @Nullable Object[plan.keys().size()];
        var known = new HashMap<Expr, Evaluator>();
        for (var key : plan.keys()) {
            int position = operands.size();
            var expressions = key.expressions();
            operands.add(Evaluators.compile(expressions, execution));
            if (!expressions.isEmpty() && !(expressions.getFirst() instanceof Expr.Const)) {
                known.put(expressions.getFirst(), (_, _) -> sought[position]);
            }
        }
        filter = Evaluators.condition(plan.filter(), known, execution);
        recheck =
                actual == null
                        ? null
                        : Evaluators.condition(IndexRecheck.of(plan).recheck(), known, execution);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (found == null) {
            counts.addScan(execution.env().statementMicros());
            var transaction = source.transaction();
            boolean isTracked =
                    transaction.isolation() == Isolation.SERIALIZABLE && !transaction.isReadOnly();
            found =
                    new FoundRows(
                            source.layout(),
                            plan.index(),
                            query(),
                            (from, to) -> source.scan(from, to, false),
                            isTracked,
                            transaction);
        }
        for (var key = found.next(); key != null; key = found.next()) {
            execution.checkCancelled();
            if (plan.entries().isIndexOnly()) {
                // The scan supplies the bitmap of another one.
                return new Object[] {key};
            }
            var cursor = found.row();
            var stored = cursor == null ? source.get(key) : null;
            @Nullable Object @Nullable [] row =
                    cursor != null
                            ? shape.of(cursor)
                            : stored == null ? null : shape.of(key, stored);
            read++;
            if (row != null && filter.isTrue(row, Evaluator.NO_ROW)) {
                return shape.complete(row);
            }
            if (actual != null && row != null && passesRecheck(row)) {
                actual.removedByFilter++;
            } else if (actual != null) {
                actual.removedByRecheck++;
            }
        }
        return null;
    }

    private boolean passesRecheck(@Nullable Object[] row) {
        try {
            return Objects.requireNonNull(recheck).isTrue(row, Evaluator.NO_ROW);
        } catch (SqlException e) {
            if (e.isInterrupt()) {
                throw e;
            }
            // Another condition has rejected the row before the filter came to this one.
            return true;
        }
    }

    private TokenQuery query() {
        var terms = new ArrayList<TokenIndex.Term>();
        for (int i = 0; i < operands.size(); i++) {
            var search = (IndexCondition.Search) plan.keys().get(i);
            var operand = search.operand();
            if (operand == null) {
                terms.add(new TokenIndex.Term(search.position(), TokenIndex.nulls()));
                continue;
            }
            var value = operands.get(i)[0].value(Evaluator.NO_ROW, Evaluator.NO_ROW);
            sought[i] = value;
            var choices = new ArrayList<TokenQuery>();
            for (var one :
                    search.isAny() && value != null
                            ? ((PgArray) value).elements()
                            : new @Nullable Object[] {value}) {
                Interrupts.check();
                choices.add(query(search, operand, one));
            }
            terms.add(new TokenIndex.Term(search.position(), TokenQuery.or(choices)));
        }
        return tokens.query(terms);
    }

    private TokenQuery query(
            IndexCondition.Search search, IndexCondition.Operand operand, @Nullable Object value) {
        int position = search.position();
        var operator = search.operator();
        var settings = settings(execution);
        if (value == null || !tokens.isScalar(position) || operand.type() == operand.columnType()) {
            return tokens.query(position, operator, value, settings);
        }
        // The column's nearest values may themselves satisfy a strict comparison.
        var zone = execution.env().formats().timeZone();
        var lower =
                IndexBoundValues.nearest(value, operand.type(), operand.columnType(), true, zone);
        var upper =
                IndexBoundValues.nearest(value, operand.type(), operand.columnType(), false, zone);
        var from = tokens.query(position, ">=", lower.value(), settings);
        var to = tokens.query(position, "<=", upper.value(), settings);
        return switch (operator) {
            case "<", "<=" -> to;
            case ">", ">=" -> from;
            case "=" ->
                    lower.value().equals(upper.value())
                            ? tokens.query(position, "=", lower.value(), settings)
                            : TokenQuery.and(List.of(from, to));
            default -> TokenQuery.all();
        };
    }

    public static ToDoubleFunction<String> settings(Execution execution) {
        return name -> Double.parseDouble(String.valueOf(execution.env().setting(name)));
    }

    @Override
    public void allowUnread() {
        shape.allowUnread();
    }

    @Override
    public void rewind() {
        close();
    }

    @Override
    public void close() {
        counts.add(Kind.FETCHED, read);
        read = 0;
        if (found != null) {
            found.close();
            found = null;
        }
    }
}
