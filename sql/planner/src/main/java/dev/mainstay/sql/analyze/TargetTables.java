package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Resolves the table that INSERT, UPDATE, DELETE or MERGE writes, through updatable views if
/// necessary.
final class TargetTables {

    private static final int PG_CATALOG = 11;

    /// The target of a write.
    ///
    /// @param relation the table that gets the rows, or a view with an INSTEAD OF trigger
    /// @param entry its index in the range table
    /// @param item the names by which the statement refers to it
    /// @param view the updatable view that the statement names, or null
    record WriteTarget(Relation relation, int entry, NamespaceItem item, @Nullable View view) {

        Column column(int attribute) {
            return relation.column(attribute);
        }
    }

    /// An updatable view that is written.
    ///
    /// @param columns the view's columns as expressions over the table
    /// @param conditions the conditions that the view's rows meet
    record View(
            Relation relation,
            List<Expr> columns,
            List<Expr> conditions,
            boolean isBarrier,
            List<UpdatableViews.ViewDefault> defaults,
            boolean isMerged) {

        /// Returns the statement that an INSERT or an UPDATE of the view belongs to.
        Query.Command statement(Query.Command write) {
            return isMerged ? Query.Command.MERGE : write;
        }
    }

    private TargetTables() {}

    static WriteTarget open(QueryScope scope, RangeVar name) {
        return open(scope, name, List.of(scope.query.command));
    }

    /// @param writes the statement's command, or the commands of the WHEN clauses of MERGE that
    ///   write
    static WriteTarget open(QueryScope scope, RangeVar name, List<Query.Command> writes) {
        var relation = RelationLookup.get(scope.analysis, name);
        if (scope.query.command == Query.Command.MERGE
                && !relation.kind().isTable()
                && relation.kind() != RelationKind.VIEW) {
            throw notForMerge(relation);
        }
        if (relation.kind() == RelationKind.VIEW
                && (scope.analysis.keepsWrites() || hasTriggers(relation, writes))) {
            var view = RangeTable.view(scope, relation, name.alias());
            scope.query.resultEntry = view.entry();
            return new WriteTarget(relation, view.entry(), view, null);
        }
        if (relation.kind() == RelationKind.VIEW && relation.namespace() != PG_CATALOG) {
            return openView(scope, relation, name, writes);
        }
        if (scope.query.command != Query.Command.UPDATE
                || relation.namespace() != PG_CATALOG
                || relation.kind() != RelationKind.TABLE) {
            check(relation);
        }
        var item = RangeTable.table(scope, relation, !name.inh(), name.alias(), true);
        scope.query.resultEntry = item.entry();
        return new WriteTarget(relation, item.entry(), item, null);
    }

    /// Returns true if the view has an INSTEAD OF trigger for each of the commands.
    static boolean hasTriggers(Relation view, List<Query.Command> writes) {
        return writes.stream().allMatch(command -> hasTrigger(view, command));
    }

    /// Returns true if the view has an INSTEAD OF trigger for the command.
    static boolean hasTrigger(Relation view, Query.Command command) {
        var event =
                switch (command) {
                    case INSERT -> TriggerEvent.INSERT;
                    case UPDATE -> TriggerEvent.UPDATE;
                    case DELETE -> TriggerEvent.DELETE;
                    case SELECT, MERGE -> null;
                };
        return event != null
                && view.triggers().stream()
                        .anyMatch(
                                trigger -> trigger.isInstead() && trigger.events().contains(event));
    }

    private static SqlException notForMerge(Relation relation) {
        var kind =
                switch (relation.kind()) {
                    case MATERIALIZED_VIEW -> "materialized views";
                    case SEQUENCE -> "sequences";
                    default -> "this kind of relation";
                };
        return SqlErrors.notSupported(
                        "cannot execute MERGE on relation \"" + relation.name() + "\"")
                .withDetail("This operation is not supported for " + kind + ".");
    }

    private static WriteTarget openView(
            QueryScope scope, Relation view, RangeVar name, List<Query.Command> writes) {
        int entry = scope.query.range.size() + 1;
        var opened = UpdatableViews.open(scope.analysis, view, scope.query.command, writes, entry);
        RangeTable.table(scope, opened.base(), opened.isOnly(), null, true);
        scope.query.resultEntry = entry;
        scope.query.writtenView = view.oid();
        scope.query.innerViews.addAll(opened.innerViews());
        scope.query.viewChecks.addAll(opened.checks());
        scope.query.viewColumns.putAll(opened.shown());
        var alias = name.alias();
        var item =
                shown(
                        scope,
                        view,
                        alias == null ? view.name() : alias.aliasname(),
                        entry,
                        opened.columns());
        var seen =
                new View(
                        view,
                        opened.columns(),
                        opened.conditions(),
                        opened.isBarrier(),
                        opened.defaults(),
                        scope.query.command == Query.Command.MERGE);
        return new WriteTarget(opened.base(), entry, item, seen);
    }

    /// Returns an item that maps the view's column names to range table entry `entry`. Computed
    /// columns get an extra entry, in the form of a join.
    static NamespaceItem shown(
            QueryScope scope, Relation view, String alias, int entry, List<Expr> expressions) {
        var names = new ArrayList<String>();
        var types = new ArrayList<Integer>();
        var typmods = new ArrayList<Integer>();
        var columns = new ArrayList<NamespaceItem.Column>();
        int computed = scope.query.range.size() + 1;
        boolean isComputed = false;
        for (int i = 0; i < expressions.size(); i++) {
            var expression = expressions.get(i);
            names.add(view.columns().get(i).name());
            types.add(expression.type());
            typmods.add(expression.typmod());
            boolean isColumn = expression instanceof Expr.Var;
            isComputed |= !isColumn;
            columns.add(
                    new NamespaceItem.Column(
                            isColumn ? entry : computed,
                            isColumn ? ((Expr.Var) expression).attribute() : i + 1,
                            expression.type(),
                            expression.typmod()));
        }
        if (isComputed) {
            scope.add(
                    new RangeEntry.Join(
                            Query.JoinKind.INNER,
                            "unnamed_join",
                            names,
                            types,
                            typmods,
                            expressions,
                            0),
                    0);
        }
        var range =
                new RangeEntry.Subquery(
                        scope.query, view.oid(), false, alias, names, types, typmods);
        return new NamespaceItem(
                alias,
                entry,
                range,
                alias.equals(view.name()) ? view.oid() : 0,
                names,
                columns,
                true,
                true,
                false,
                true);
    }

    /// Throws unless the relation is a user's table.
    static void check(Relation relation) {
        if (relation.namespace() == PG_CATALOG) {
            throw ObjectErrors.isSystemCatalog(relation.name());
        }
        switch (relation.kind()) {
            case TABLE, PARTITIONED_TABLE -> {}
            case MATERIALIZED_VIEW -> throw wrongKind("materialized view", relation);
            case SEQUENCE -> throw wrongKind("sequence", relation);
            case INDEX, VIEW, COMPOSITE_TYPE -> throw wrongKind("relation", relation);
        }
    }

    private static SqlException wrongKind(String kind, Relation relation) {
        return SqlErrors.wrongObjectType("cannot change " + kind + " \"" + relation.name() + "\"");
    }
}
