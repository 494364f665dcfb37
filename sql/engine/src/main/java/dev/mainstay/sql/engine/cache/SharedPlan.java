package dev.mainstay.sql.engine.cache;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.ast.Constant;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.engine.prepare.PlannedStatement;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.QueryTree;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.query.TableUse;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The plan of a [StatementTemplate], which runs every statement of that template as the
/// statement's own plan would. The design of `plan` has the argument.
///
/// @param casts the casts of parameters, which the planner would fold if they were constants. Null
///   if the statements need plans of their own; `generic` then only says for how long
public record SharedPlan(PlannedStatement generic, @Nullable List<Expr> casts) {
    /// The input of these types depends neither on a type modifier nor on names in the catalog.
    private static final Set<Integer> PLAIN_TYPES =
            Set.of(
                    Oids.BOOL,
                    Oids.INT2,
                    Oids.INT4,
                    Oids.INT8,
                    Oids.NUMERIC,
                    Oids.FLOAT4,
                    Oids.FLOAT8,
                    Oids.TEXT,
                    Oids.VARCHAR,
                    Oids.BPCHAR,
                    Oids.BYTEA,
                    Oids.UUID,
                    Oids.JSON,
                    Oids.JSONB,
                    Oids.DATE,
                    Oids.TIME,
                    Oids.TIMESTAMP,
                    Oids.TIMESTAMPTZ);

    /// Decides whether statements may share the plan of their template.
    static SharedPlan of(PlannedStatement generic, CatalogView catalog) {
        var query = generic.query();
        var casts = new ArrayList<Expr>();
        boolean isShared =
                query != null
                        && !generic.isSensitive()
                        && generic.past() == null
                        && generic.isReusable()
                        && generic.policies().choices().isEmpty()
                        && generic.parameterTypes().stream().allMatch(t -> isPlain(t, catalog))
                        && generic.accesses().stream().allMatch(use -> isPlain(use, catalog))
                        && isPlain(query)
                        && collectCasts(expressions(query), catalog, casts);
        return new SharedPlan(generic, isShared ? List.copyOf(casts) : null);
    }

    private static boolean isPlain(int type, CatalogView catalog) {
        return PLAIN_TYPES.contains(type) || catalog.requireType(type).kind() == TypeKind.ENUM;
    }

    private static boolean isPlain(TableUse access, CatalogView catalog) {
        var table = catalog.relation(access.relation());
        return table != null
                && table.kind() == RelationKind.TABLE
                && !InheritanceTree.isParent(catalog, table);
    }

    private static boolean isPlain(Query query) {
        return query.ctes.isEmpty()
                && !query.hasSubLinks
                && !query.hasSetReturning
                && query.range.stream()
                        .allMatch(entry ->
                                entry instanceof RangeEntry.Table
                                        || entry instanceof RangeEntry.Values);
    }

    private static List<Expr> expressions(Query query) {
        var expressions = new ArrayList<Expr>();
        QueryTree.each(query, expressions::add);
        return expressions;
    }

    /// Returns false if the planner could do more with a constant in place of a parameter than fold
    /// its casts: it might inline a user's function, or fold something else that can fail.
    private static boolean collectCasts(List<Expr> roots, CatalogView catalog, List<Expr> casts) {
        for (var root : roots) {
            if (root instanceof Expr.Param
                    || !ExprTree.contains(root, Expr.Param.class::isInstance)) {
                continue;
            }
            if (catalog.routine(ExprTree.function(root)) != null) {
                return false;
            }
            if (root instanceof Expr.Relabel
                    || root instanceof Expr.Collate
                    || root instanceof Expr.ArrayOf
                    || ExprTree.contains(root, Expr.Var.class::isInstance)) {
                var parts = new ArrayList<Expr>();
                ExprTree.each(root, parts::add);
                if (!collectCasts(parts, catalog, casts)) {
                    return false;
                }
            } else if (isCastOfParameter(root, catalog)) {
                casts.add(root);
            } else {
                return false;
            }
        }
        return true;
    }

    private static boolean isCastOfParameter(Expr expression, CatalogView catalog) {
        return switch (expression) {
            case Expr.Param _ -> true;
            case Expr.Relabel label -> isCastOfParameter(label.argument(), catalog);
            case Expr.FunctionCall call ->
                    (call.form() == Expr.Form.IMPLICIT_CAST
                                    || call.form() == Expr.Form.EXPLICIT_CAST)
                            && isPlain(call.type(), catalog)
                            && catalog.routine(call.function()) == null
                            && isCastOfParameter(call.arguments().getFirst(), catalog);
            default -> false;
        };
    }

    /// Returns the plan for one statement's literals, or null if the statement must be planned by
    /// itself. That includes each statement whose analysis or planning would fail, so that the
    /// error keeps its moment and its position.
    ///
    /// @param executions creates an execution with given arguments
    public @Nullable PlannedStatement bind(
            List<Constant> literals, Env env, Function<@Nullable Object[], Execution> executions) {
        if (casts == null) {
            return null;
        }
        try {
            for (int schema : generic.schemas()) {
                AccessControl.checkSchema(env, env.catalog(), schema);
            }
            @Nullable Object[] values = read(literals, env);
            if (!casts.isEmpty()) {
                try (var execution = executions.apply(values)) {
                    for (var cast : Evaluators.compile(casts, execution)) {
                        var _ = cast.value(Evaluator.NO_ROW, Evaluator.NO_ROW);
                    }
                }
            }
            return generic.withConstants(values);
        } catch (SqlException e) {
            if (e.isInterrupt()) {
                throw e;
            }
            return null;
        }
    }

    private @Nullable Object[] read(List<Constant> literals, Env env) {
        @Nullable Object[] values = new @Nullable Object[literals.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] =
                    literals.get(i) instanceof Constant.IntegerValue(int number)
                            ? number
                            : env.catalog()
                                    .requireType(generic.parameterTypes().get(i))
                                    .codec()
                                    .parse(literals.get(i).text(), -1, env.formats());
        }
        return values;
    }
}
