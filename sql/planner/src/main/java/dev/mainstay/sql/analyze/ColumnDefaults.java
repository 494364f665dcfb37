package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.PreparableStmt.OverridingKind;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.IdentityKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OmittedColumns;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.Target;
import dev.mainstay.sql.query.RangeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Fills in column defaults where a statement says DEFAULT or omits a column. PostgreSQL does this
/// in its rewriter (`rewriteTargetListIU`).
final class ColumnDefaults {

    private ColumnDefaults() {}

    /// Completes the target list of an INSERT or an UPDATE. Generated columns get no target, nor do
    /// columns into which INSERT puts NULL by default, unless a domain must check the NULL.
    static void complete(
            QueryScope scope, TargetTables.WriteTarget table, OverridingKind override) {
        var query = scope.query;
        boolean isInsert = query.command == Query.Command.INSERT;
        if (isInsert && table.view() != null) {
            checkComputedDefaults(table.view());
        }
        query.targets.forEach(target -> query.writtenColumns.add(target.attribute()));
        if (scope.analysis.keepsWrites()) {
            if (isInsert) {
                query.overriding.add(
                        override == OverridingKind.NOT_SET
                                ? ""
                                : override.name().replace("_VALUE", ""));
            }
            return;
        }
        query.targets = completed(scope, table, override);
    }

    private static List<Target> completed(
            QueryScope scope, TargetTables.WriteTarget table, OverridingKind override) {
        var query = scope.query;
        var relation = table.relation();
        boolean isInsert = query.command == Query.Command.INSERT;
        var completed = new ArrayList<Target>();
        for (var column : relation.columns()) {
            if (column.isDropped()) {
                continue;
            }
            var target = find(query.targets, column.number());
            boolean isDefault =
                    target == null
                            ? isInsert
                            : target.expression() instanceof Expr.Default
                                    || isAllDefault(scope, target.expression());
            if (target != null && !isDefault) {
                isDefault = checkWritable(scope.analysis, relation, column, isInsert, override);
            }
            if (column.isGenerated()) {
                if (target != null) {
                    fillValues(scope, table, column, target.expression(), true);
                }
                if (target != null && !isInsert) {
                    completed.add(ofGenerated(target, column));
                }
                continue;
            }
            var expression =
                    isDefault
                            ? of(scope.analysis, table, column, isInsert)
                            : target == null ? null : target.expression();
            if (isDefault
                    && expression == null
                    && (!isInsert || OmittedColumns.hasDomain(column, scope.analysis.catalog))) {
                expression = OmittedColumns.value(column, scope.analysis.catalog);
            }
            if (expression != null) {
                completed.add(
                        new Target(expression, column.name(), 0, false, column.number(), 0, 0));
            }
            if (target != null && isInsert) {
                fillValues(scope, table, column, target.expression(), isDefault);
            }
        }
        return completed;
    }

    /// Rejects a default on a computed column of a view, which has no table column to go to.
    private static void checkComputedDefaults(TargetTables.View view) {
        for (var given : view.defaults()) {
            if (!(given.source() instanceof Expr.Var)) {
                throw UpdatableViews.notWritable(
                        Query.Command.INSERT, given.view(), given.column().name());
            }
        }
    }

    /// Returns the assignments of ON CONFLICT DO UPDATE with DEFAULT replaced.
    static List<Target> assignments(
            AnalysisState analysis, TargetTables.WriteTarget table, List<Target> targets) {
        if (analysis.keepsWrites()) {
            return targets;
        }
        var completed = new ArrayList<Target>(targets.size());
        for (var target : targets) {
            var column = table.column(target.attribute());
            if (column.isGenerated()) {
                completed.add(ofGenerated(target, column));
            } else if (target.expression() instanceof Expr.Default) {
                var expression = of(analysis, table, column, false);
                completed.add(
                        target.with(
                                expression == null
                                        ? OmittedColumns.value(column, analysis.catalog)
                                        : expression));
            } else {
                completed.add(target);
            }
        }
        return completed;
    }

    /// Keeps `SET column = DEFAULT` for a generated column, because it fires the column's triggers.
    /// The writer computes the value.
    private static Target ofGenerated(Target target, Column column) {
        return target.with(new Expr.Const(column.type(), column.typmod(), null, 0));
    }

    /// Throws 428C9 for a GENERATED ALWAYS column.
    static void checkUpdate(AnalysisState analysis, Relation table, Column column) {
        checkWritable(analysis, table, column, false, OverridingKind.NOT_SET);
    }

    private static @Nullable Target find(List<Target> targets, int attribute) {
        for (var target : targets) {
            if (target.attribute() == attribute) {
                return target;
            }
        }
        return null;
    }

    /// Throws 428C9 if the column accepts no explicit value. Returns true if OVERRIDING USER VALUE
    /// discards the value.
    private static boolean checkWritable(
            AnalysisState analysis,
            Relation table,
            Column column,
            boolean isInsert,
            OverridingKind override) {
        var identity = InheritanceTree.obeyedIdentity(analysis.catalog, table, column);
        boolean isUserValue = isInsert && override == OverridingKind.USER_VALUE;
        if (identity != IdentityKind.NONE && isUserValue) {
            return true;
        }
        boolean isAlways =
                identity == IdentityKind.ALWAYS && override != OverridingKind.SYSTEM_VALUE;
        if (!isAlways && !column.isGenerated()) {
            return false;
        }
        var error =
                new SqlException(
                                SqlState.GENERATED_ALWAYS,
                                isInsert
                                        ? "cannot insert a non-DEFAULT value into column \""
                                                + column.name()
                                                + "\""
                                        : "column \""
                                                + column.name()
                                                + "\" can only be updated to DEFAULT")
                        .withDetail(
                                "Column \""
                                        + column.name()
                                        + (column.isGenerated()
                                                ? "\" is a generated column."
                                                : "\" is an identity column defined as GENERATED"
                                                        + " ALWAYS."));
        throw isInsert && !column.isGenerated()
                ? error.withHint("Use OVERRIDING SYSTEM VALUE to override.")
                : error;
    }

    private static RangeEntry.@Nullable Values values(QueryScope scope, Expr expression) {
        return expression instanceof Expr.Var variable
                        && variable.levelsUp() == 0
                        && scope.entry(variable.entry()) instanceof RangeEntry.Values values
                ? values
                : null;
    }

    private static boolean isAllDefault(QueryScope scope, Expr expression) {
        var values = values(scope, expression);
        if (values == null) {
            return false;
        }
        int place = ((Expr.Var) expression).attribute() - 1;
        return values.rows().stream().allMatch(row -> row.get(place) instanceof Expr.Default);
    }

    /// Replaces DEFAULT in one column of VALUES by the default, or by NULL if the column is unused.
    private static void fillValues(
            QueryScope scope,
            TargetTables.WriteTarget table,
            Column column,
            Expr expression,
            boolean isUnused) {
        var values = values(scope, expression);
        if (values == null) {
            return;
        }
        int place = ((Expr.Var) expression).attribute() - 1;
        Expr filled = null;
        for (var row : values.rows()) {
            if (row.get(place) instanceof Expr.Default) {
                if (filled == null && !isUnused) {
                    filled =
                            Objects.requireNonNullElse(
                                    of(scope.analysis, table, column, true),
                                    OmittedColumns.value(column, scope.analysis.catalog));
                }
                row.set(
                        place,
                        filled == null
                                ? new Expr.Const(column.type(), column.typmod(), null, 0)
                                : filled);
            }
        }
    }

    /// Returns the default for a write, or null. INSERT takes that of the outermost view that has
    /// one, or else the table's. As in PostgreSQL, an update of a view does not look below that
    /// view.
    private static @Nullable Expr of(
            AnalysisState analysis,
            TargetTables.WriteTarget table,
            Column column,
            boolean isInsert) {
        var view = table.view();
        if (view == null) {
            return of(analysis, table.relation(), column);
        }
        for (var given : view.defaults()) {
            if ((isInsert || given.view().oid() == view.relation().oid())
                    && given.source() instanceof Expr.Var stored
                    && stored.attribute() == column.number()) {
                return analyze(analysis, column, given.column().defaultText());
            }
        }
        return isInsert || column.identity() != IdentityKind.NONE
                ? of(analysis, table.relation(), column)
                : analyze(analysis, column, null);
    }

    /// Returns the default of the column or of its domain, or null.
    static @Nullable Expr of(AnalysisState analysis, Relation relation, Column column) {
        int sequence =
                column.defaultText() == null
                        ? InheritanceTree.identitySequence(
                                analysis.catalog, relation, column.name())
                        : 0;
        if (sequence != 0) {
            return new Expr.NextValue(sequence, column.type());
        }
        if (column.identity() != IdentityKind.NONE) {
            throw SqlErrors.undefinedObject(
                    "no owned sequence found for column \"" + column.name() + "\"");
        }
        return analyze(analysis, column, column.isGenerated() ? null : column.defaultText());
    }

    /// @param own a default for the column, or null for that of its domain
    private static @Nullable Expr analyze(
            AnalysisState analysis, Column column, @Nullable String own) {
        var text = own;
        if (text == null) {
            var domain = analysis.catalog.userType(column.type());
            text = domain == null ? null : domain.defaultText();
        }
        if (text == null) {
            return null;
        }
        return StoredExpressionAnalyzer.expression(
                analysis, null, text, ExpressionKind.DEFAULT, column.type(), column.typmod());
    }
}
