package dev.mainstay.sql.engine.prepare;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.AnalyzerContext;
import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.StatementMemory;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.execute.node.Executor;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.plan.Planner;
import dev.mainstay.sql.plan.RowRuleReader;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.policy.PolicyRewrite;
import dev.mainstay.sql.policy.VisibleRows;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.VirtualColumns;
import dev.mainstay.sql.service.DomainConstraints;
import dev.mainstay.sql.service.TableRules;
import dev.mainstay.sql.table.StoredTables;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Analyzes the SQL text stored in catalog descriptors: defaults, checks, index expressions and
/// trigger conditions. One instance per session.
public final class DescriptorAnalyzer implements TableRules, DomainConstraints {

    private static final long POLICY_MEMORY = 4 << 20;

    private final Env env;
    private final StoredTables tables;

    public DescriptorAnalyzer(Env env, StoredTables tables) {
        this.env = env;
        this.tables = tables;
    }

    /// See [PlanContext#read].
    static Expr read(CatalogView catalog, Relation table, String sql, int type, int typmod) {
        return new Analyzer(new AnalyzerContext(catalog, Formats.DEFAULT))
                .readExpression(sql, table, DdlExpressionKind.CHECK, type, typmod);
    }

    private static VirtualColumns virtualColumns(CatalogView catalog, Relation table) {
        return new VirtualColumns(
                table, (own, sql, type, typmod) -> read(catalog, own, sql, type, typmod));
    }

    @Override
    public Plan.RowRules of(Relation table) {
        return RowRuleReader.read(table, new SessionPlanContext(env, tables));
    }

    @Override
    public Expr overRow(Relation table, String sql) {
        return RowRuleReader.row(table, simplified(read(env.catalog(), table, sql, 0, -1)));
    }

    private Expr simplified(Expr expression) {
        return RowRuleReader.simplified(expression, new SessionPlanContext(env, tables));
    }

    @Override
    public Expr assigned(Expr value, Column column) {
        return new Analyzer(new AnalyzerContext(env.catalog(), Formats.DEFAULT))
                .coerceToColumn(value, column);
    }

    @Override
    public Expr triggerCondition(Relation table, String sql) {
        var condition =
                new Analyzer(new AnalyzerContext(env.catalog(), Formats.DEFAULT))
                        .readTriggerCondition(sql, table);
        return slots(simplified(virtualColumns(env.catalog(), table).expand(condition)), table);
    }

    @Override
    public Predicate<@Nullable Object[]> rowFilter(
            CatalogView catalog, Relation table, String sql) {
        var analyzed =
                new Analyzer(new AnalyzerContext(catalog, Formats.DEFAULT))
                        .readExpression(
                                sql, table, DdlExpressionKind.PUBLICATION_WHERE, Oids.BOOL, -1);
        var condition =
                RowRuleReader.row(
                        table, simplified(virtualColumns(catalog, table).expand(analyzed)));
        // A row filter calls only immutable built-in functions, so it needs no transaction and
        // opens nothing.
        var memory = new StatementMemory(0, StatementMemory.USUAL_CEILING);
        var test =
                Evaluators.compile(
                        condition,
                        new Execution(env, null, tables, new @Nullable Object[0], memory));
        return row -> test.isTrue(row, Evaluator.NO_ROW);
    }

    @Override
    public @Nullable Predicate<@Nullable Object[]> visibleRows(Relation latest, Relation past) {
        var policies = new PolicyRewrite(env);
        var conditions = policies.readConditions(latest, past);
        if (conditions == null) {
            return null;
        }
        AccessControl.check(
                env.catalog(), env.session().identity().currentRole(), policies.accesses());
        var plan =
                Planner.plan(
                        VisibleRows.query(conditions, virtualColumns(env.catalog(), past)),
                        new SessionPlanContext(env, tables));
        var transaction = env.session().current().transaction();
        return row -> {
            var memory = new StatementMemory(POLICY_MEMORY, StatementMemory.USUAL_CEILING);
            try (var execution = new Execution(env, transaction, tables, row, memory);
                    var rows = Executor.open(plan, execution)) {
                return rows.next() != null;
            }
        };
    }

    private static Expr slots(Expr expression, Relation table) {
        if (!(expression instanceof Expr.Var column)) {
            return ExprTree.map(expression, part -> slots(part, table));
        }
        if (column.attribute() == Expr.Var.TABLE_OID) {
            return RowRuleReader.row(table, column);
        }
        int place = column.attribute() == 0 ? table.columns().size() : column.attribute() - 1;
        return new Expr.Slot(column.entry() - 1, place, column.type(), column.typmod());
    }

    @Override
    public @Nullable Expr defaultOf(Relation table, int column) {
        return new Analyzer(new AnalyzerContext(env.catalog(), Formats.DEFAULT))
                .defaultOf(table, table.column(column));
    }

    @Override
    public List<Check> checks(int domain) {
        var type = env.catalog().userType(domain);
        var checks = new ArrayList<Check>();
        if (type != null) {
            var analyzer = new Analyzer(new AnalyzerContext(env.catalog(), Formats.DEFAULT));
            for (var check : type.checks()) {
                var condition =
                        analyzer.readDomainCheck(
                                check.expression(), type.base(), type.baseTypmod());
                checks.add(new Check(check.name(), simplified(condition)));
            }
        }
        return checks;
    }
}
