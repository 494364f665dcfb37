package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.PreparableStmt.InferClause;
import dev.mainstay.sql.ast.PreparableStmt.OnConflictClause;
import dev.mainstay.sql.ast.SortBy;
import dev.mainstay.sql.ast.TableElement.IndexElem;
import dev.mainstay.sql.ast.TableRef;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.query.CanonicalExpressions;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.OnConflict;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Analyzes ON CONFLICT: finds the candidate arbiter indexes, and analyzes DO UPDATE.
final class OnConflictAnalyzer {

    private record Candidates(List<Integer> indexes, Query.@Nullable Inference inference) {}

    private OnConflictAnalyzer() {}

    static OnConflict analyze(
            QueryScope scope, TargetTables.WriteTarget table, OnConflictClause conflict) {
        var infer = conflict.infer();
        if (!conflict.isUpdate()) {
            var arbiters = arbiters(scope, table, infer);
            return new OnConflict(
                    false, arbiters.indexes(), arbiters.inference(), List.of(), null, 0);
        }
        if (infer == null) {
            throw SqlErrors.syntax(
                            "ON CONFLICT DO UPDATE requires inference specification or constraint"
                                    + " name")
                    .withHint("For example, ON CONFLICT (column_name).")
                    .at(conflict.location() + 1);
        }
        var excluded =
                RangeTable.table(
                        scope,
                        table.relation(),
                        true,
                        new TableRef.Alias("excluded", List.of()),
                        false);
        var arbiters = arbiters(scope, table, infer);
        if (table.relation().indexes().stream()
                .anyMatch(
                        index -> index.isExclusion() && arbiters.indexes().contains(index.oid()))) {
            throw SqlErrors.wrongObjectType(
                    "ON CONFLICT DO UPDATE not supported with exclusion constraints");
        }
        scope.namespace.add(shown(scope, table, excluded).visible(true, false));
        var targets = UpdateAnalyzer.assignments(scope, table, conflict.targetList());
        checkWritable(scope.analysis, table.relation(), targets);
        var where =
                conflict.whereClause() == null
                        ? null
                        : ExpressionAnalyzer.condition(
                                scope, conflict.whereClause(), ExpressionKind.WHERE, "WHERE");
        scope.namespace.removeLast();
        return new OnConflict(
                true,
                arbiters.indexes(),
                arbiters.inference(),
                ColumnDefaults.assignments(scope.analysis, table, targets),
                where,
                excluded.entry());
    }

    /// Gives EXCLUDED the view's columns if the statement inserts through a view.
    private static NamespaceItem shown(
            QueryScope scope, TargetTables.WriteTarget table, NamespaceItem excluded) {
        var view = table.view();
        if (view == null) {
            return excluded;
        }
        int entry = excluded.entry();
        var opened =
                UpdatableViews.open(scope.analysis, view.relation(), Query.Command.INSERT, entry);
        return TargetTables.shown(scope, view.relation(), "excluded", entry, opened.columns());
    }

    private static void checkWritable(
            AnalysisState analysis, Relation relation, List<Query.Target> targets) {
        for (var target : targets) {
            if (!(target.expression() instanceof Expr.Default)) {
                ColumnDefaults.checkUpdate(analysis, relation, relation.column(target.attribute()));
            }
        }
    }

    private static Candidates arbiters(
            QueryScope scope, TargetTables.WriteTarget table, @Nullable InferClause infer) {
        if (infer == null) {
            return new Candidates(List.of(), null);
        }
        var relation = table.relation();
        var name = infer.conname();
        if (name != null) {
            for (var constraint : relation.constraints()) {
                if (constraint.name().equals(name)
                        && (constraint.kind() == ConstraintKind.PRIMARY_KEY
                                || constraint.kind() == ConstraintKind.UNIQUE
                                || constraint.kind() == ConstraintKind.EXCLUSION)) {
                    constraint.columns().stream()
                            .filter(column -> column > 0)
                            .forEach(scope.query.arbiterColumns::add);
                    return new Candidates(List.of(constraint.index()), null);
                }
            }
            throw ObjectErrors.noConstraint(name, relation.name());
        }
        var columns = new ArrayList<Integer>();
        var expressions = new ArrayList<Expr>();
        for (var element : infer.indexElems()) {
            element(scope, table, element, infer.location() + 1, columns, expressions);
        }
        scope.query.arbiterColumns.addAll(columns);
        var where =
                infer.whereClause() == null
                        ? null
                        : ExpressionAnalyzer.condition(
                                scope,
                                infer.whereClause(),
                                ExpressionKind.INDEX_PREDICATE,
                                "WHERE");
        var found = new ArrayList<Integer>();
        // An arbiter may be newer than a fixed snapshot, and so useless for queries.
        var stored = scope.analysis.catalog.ofWriters().relation(relation.oid());
        for (var index : (stored == null ? relation : stored).indexes()) {
            if (index.isUnique()
                    && index.isReady()
                    && (index.isValid() || index.awaitsReindex() || isOfConstraint(relation, index))
                    && hasCollations(scope, relation, index, infer.indexElems())
                    && plainColumns(scope, relation, index).equals(Set.copyOf(columns))) {
                found.add(index.oid());
            }
        }

        return new Candidates(found, new Query.Inference(expressions, where));
    }

    /// Returns whether the index has a key for each element that names a collation.
    private static boolean hasCollations(
            QueryScope scope, Relation relation, Index index, List<IndexElem> elements) {
        for (var element : elements) {
            if (element.collation().isEmpty()) {
                continue;
            }
            int collation = Collations.find(element.collation(), scope.analysis.catalog, 0);
            var column = element.name() == null ? null : relation.column(element.name());
            if (index.parts().stream()
                    .noneMatch(part ->
                            part.collation() == collation
                                    && (column == null || part.column() == column.number()))) {
                return false;
            }
        }
        return true;
    }

    /// A constraint's index is invalid only after a failed upgrade of its keys, and still enforced.
    private static boolean isOfConstraint(Relation relation, Index index) {
        return relation.constraints().stream().anyMatch(key -> key.index() == index.oid());
    }

    private static void element(
            QueryScope scope,
            TargetTables.WriteTarget table,
            IndexElem element,
            int location,
            List<Integer> columns,
            List<Expr> expressions) {
        if (element.ordering() != SortBy.Dir.DEFAULT) {
            throw notAllowed("ASC/DESC", location);
        }
        if (element.nullsOrdering() != SortBy.Nulls.DEFAULT) {
            throw notAllowed("NULLS FIRST/LAST", location);
        }
        var name = element.name();
        var written = element.expr();
        if (name != null) {
            var column = ColumnLookup.column(scope, name, true, location);
            if (column == null) {
                throw UnknownNameErrors.column(scope, null, name, location);
            }
            columns.add(column.attribute());
        } else if (written != null) {
            var expression = ExpressionAnalyzer.analyze(scope, written, ExpressionKind.INDEX);
            if (expression instanceof Expr.Var column
                    && column.entry() == table.entry()
                    && column.attribute() > 0) {
                columns.add(column.attribute());
            } else {
                expressions.add(
                        scope.analysis.keepsWrites()
                                ? expression
                                : CanonicalExpressions.strip(expression));
            }
        }
    }

    private static SqlException notAllowed(String what, int location) {
        return SqlErrors.invalidColumnReference(what + " is not allowed in ON CONFLICT clause")
                .at(location);
    }

    /// Returns the columns that are keys of the index, also those that were written in parentheses.
    private static Set<Integer> plainColumns(QueryScope scope, Relation relation, Index index) {
        var columns = new HashSet<Integer>();
        for (var part : index.parts()) {
            var text = part.expression();
            if (text == null) {
                columns.add(part.column());
            } else if (StoredExpressionAnalyzer.expression(
                                    scope.analysis, relation, text, ExpressionKind.INDEX, 0, -1)
                            instanceof Expr.Var column
                    && column.attribute() > 0) {
                columns.add(column.attribute());
            }
        }
        return columns;
    }
}
