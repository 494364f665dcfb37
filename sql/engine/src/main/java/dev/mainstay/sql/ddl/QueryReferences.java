package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.Relation.Reference;
import dev.mainstay.sql.catalog.TextSearchObject;
import dev.mainstay.sql.catalog.UserCast;
import dev.mainstay.sql.catalog.UserOperator;
import dev.mainstay.sql.function.CollatedOperators;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.QueryTree;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Collects the tables, columns, views, types, functions and sequences that a query names.
public final class QueryReferences {

    /// The current query and those that enclose it, innermost first.
    private final Deque<Query> levels = new ArrayDeque<>();

    private final Set<Reference> found = new LinkedHashSet<>();

    private final CatalogView catalog;

    private QueryReferences(CatalogView catalog) {
        this.catalog = catalog;
    }

    public static List<Reference> of(Query query, CatalogView catalog) {
        var references = new QueryReferences(catalog);
        references.visit(query);
        return List.copyOf(references.found);
    }

    private void add(int catalog, int object, int column) {
        found.add(new Reference(0, catalog, object, column));
    }

    private void visit(Query query) {
        levels.push(query);
        query.constraints.forEach(oid -> add(BuiltInObjects.CLASS_CONSTRAINT, oid, 0));
        for (var entry : query.range) {
            switch (entry) {
                case RangeEntry.Table table -> {
                    if (CatalogKeys.isUserDefined(table.relation()) && table.isInFrom()) {
                        add(BuiltInObjects.CLASS_RELATION, table.relation(), 0);
                    }
                }
                case RangeEntry.Subquery subquery -> {
                    if (subquery.view() == 0) {
                        visit(subquery.query());
                    } else if (CatalogKeys.isUserDefined(subquery.view())) {
                        add(BuiltInObjects.CLASS_RELATION, subquery.view(), 0);
                    }
                }
                case RangeEntry.Join join ->
                        join.expressions().subList(0, join.mergedColumns()).forEach(this::visit);
                case RangeEntry.Function function ->
                        function.collations().stream()
                                .filter(Collation::isNew)
                                .forEach(oid -> add(Collation.CLASS, oid, 0));
                case RangeEntry.Values _, RangeEntry.CteReference _ -> {}
            }
        }
        if (query.resultEntry != 0) {
            written(query);
        }
        query.ctes.forEach(cte -> visit(cte.query()));
        QueryTree.eachButJoins(query, this::visit);
        levels.pop();
    }

    /// Returns the functions, operators and casts that one node of an expression calls, without the
    /// built-in ones.
    static List<ObjectAddress> called(Expr part, CatalogView catalog) {
        var source =
                switch (part) {
                    case Expr.FunctionCall call
                            when call.form() == Expr.Form.IMPLICIT_CAST
                                    || call.form() == Expr.Form.EXPLICIT_CAST ->
                            call.arguments().getFirst();
                    case Expr.Relabel relabel -> relabel.argument();
                    case Expr.CoerceViaText viaText -> viaText.argument();
                    default -> null;
                };
        var found = new ArrayList<>(routines(part, catalog));
        // Stored SQL is analyzed again whenever it is read, so it needs the cast and not only its
        // function.
        if (source != null) {
            var cast = UserCast.find(catalog, catalog.baseOid(source.type()), part.type());
            if (cast != null) {
                found.add(cast.address());
            }
        }
        return found;
    }

    private static List<ObjectAddress> routines(Expr part, CatalogView catalog) {
        return switch (part) {
            case Expr.Const constant
                    when constant.value() instanceof Long oid
                            && CatalogKeys.isUserDefined(oid.intValue()) ->
                    named(constant.type(), oid.intValue(), catalog);
            case Expr.FunctionCall call -> procedure(call.function());
            case Expr.AggregateCall call -> procedure(call.function());
            case Expr.WindowCall call -> procedure(call.function());
            case Expr.OperatorCall call -> operators(List.of(call.operator()));
            case Expr.ScalarArrayCall call -> operators(List.of(call.operator()));
            case Expr.RowCompare rows -> operators(rows.operators());
            case Expr.Collate written
                    when written.input() == null && Collation.isNew(written.collation()) ->
                    List.of(new ObjectAddress(Collation.CLASS, written.collation(), 0));
            default -> List.of();
        };
    }

    /// Returns the object that a constant of a reg* type other than regclass names.
    private static List<ObjectAddress> named(int type, int oid, CatalogView catalog) {
        var kind = TextSearchObject.Kind.ofType(type);
        if (kind != null) {
            return List.of(new ObjectAddress(kind.catalog(), oid, 0));
        }

        return switch (type) {
            case Oids.REGTYPE -> known(catalog.type(oid), BuiltInObjects.CLASS_TYPE, oid);
            case Oids.REGPROC, Oids.REGPROCEDURE ->
                    known(catalog.routine(oid), BuiltInObjects.CLASS_PROCEDURE, oid);
            case Oids.REGOPER, Oids.REGOPERATOR ->
                    known(UserOperator.find(catalog, oid), BuiltInObjects.CLASS_OPERATOR, oid);
            case Oids.REGNAMESPACE ->
                    known(catalog.namespace(oid), BuiltInObjects.CLASS_NAMESPACE, oid);
            case Oids.REGCOLLATION ->
                    known(CollationCatalog.of(catalog).find(oid), Collation.CLASS, oid);
            default -> List.of();
        };
    }

    private static List<ObjectAddress> known(@Nullable Object object, int catalog, int oid) {
        return object == null ? List.of() : List.of(new ObjectAddress(catalog, oid, 0));
    }

    public static List<ObjectAddress> procedure(int oid) {
        return CatalogKeys.isUserDefined(oid) || ExtensionMembers.find(oid) != null
                ? List.of(new ObjectAddress(BuiltInObjects.CLASS_PROCEDURE, oid, 0))
                : List.of();
    }

    public static List<ObjectAddress> operators(List<Integer> oids) {
        return oids.stream()
                .map(CollatedOperators::plain)
                .filter(CatalogKeys::isUserDefined)
                .map(oid -> new ObjectAddress(BuiltInObjects.CLASS_OPERATOR, oid, 0))
                .toList();
    }

    private void visit(Expr expression) {
        ExprTree.contains(
                expression,
                part -> {
                    switch (part) {
                        case Expr.Var column -> column(column);
                        case Expr.Field field when CatalogKeys.isUserDefined(field.row().type()) ->
                                field(field);
                        case Expr.SubLink subLink -> visit(subLink.query());
                        case Expr.Const constant
                                when constant.type() == Oids.REGCLASS
                                        && constant.value() instanceof Long oid ->
                                add(BuiltInObjects.CLASS_RELATION, oid.intValue(), 0);

                        default -> {}
                    }
                    called(part, catalog).forEach(used -> add(used.catalog(), used.object(), 0));
                    if (CatalogKeys.isUserDefined(part.type()) && !(part instanceof Expr.Var)) {
                        add(BuiltInObjects.CLASS_TYPE, part.type(), 0);
                    }
                    return false;
                });
    }

    private void field(Expr.Field field) {
        // The SQL contains the field's name, so a rename must find this query.
        add(BuiltInObjects.CLASS_TYPE, field.row().type(), 0);
        var relation = catalog.relationOfType(field.row().type());
        if (relation != null && CatalogKeys.isUserDefined(relation.oid())) {
            add(BuiltInObjects.CLASS_RELATION, relation.oid(), field.attribute());
        }
    }

    /// Records the columns that a statement assigns, and what its ON CONFLICT names.
    private void written(Query query) {
        var targets = new ArrayList<>(query.targets);
        query.mergeActions.forEach(action -> targets.addAll(action.targets()));
        var conflict = query.onConflict;
        var inference = conflict == null ? null : conflict.inference();
        if (conflict != null) {
            targets.addAll(conflict.assignments());
        }
        if (inference != null) {
            inference.expressions().forEach(this::visit);
            Optional.ofNullable(inference.where()).ifPresent(this::visit);
        } else if (conflict != null && !conflict.indexes().isEmpty()) {
            int index = conflict.indexes().getFirst();
            Objects.requireNonNull(catalog.tableOfIndex(index)).constraints().stream()
                    .filter(key -> key.foreign() == null && key.index() == index)
                    .forEach(key -> add(BuiltInObjects.CLASS_CONSTRAINT, key.oid(), 0));
        }
        Stream.concat(targets.stream().map(Query.Target::attribute), query.arbiterColumns.stream())
                .forEach(number -> column(new Expr.Var(query.resultEntry, number, 0, -1, 0, 0)));
    }

    private void column(Expr.Var column) {
        var query = new ArrayList<>(levels).get(column.levelsUp());
        if (column.attribute() <= 0) {
            return;
        }
        switch (query.range.get(column.entry() - 1)) {
            case RangeEntry.Table table when CatalogKeys.isUserDefined(table.relation()) -> {
                add(BuiltInObjects.CLASS_RELATION, table.relation(), column.attribute());
            }
            case RangeEntry.Subquery view when CatalogKeys.isUserDefined(view.view()) -> {
                add(BuiltInObjects.CLASS_RELATION, view.view(), column.attribute());
            }
            case RangeEntry.Join join ->
                    visitAt(column.levelsUp(), join.expressions().get(column.attribute() - 1));
            case RangeEntry.Function function -> resultColumn(function, column.attribute() - 1);
            default -> {}
        }
    }

    /// Records a column of a function that returns rows of a table or composite type.
    private void resultColumn(RangeEntry.Function entry, int slot) {
        int at = slot;
        for (int i = 0; i < entry.calls().size() && at >= 0; i++) {
            var relation = catalog.relationOfType(entry.calls().get(i).type());
            if (at < entry.widths().get(i)
                    && relation != null
                    && CatalogKeys.isUserDefined(relation.oid())) {
                add(BuiltInObjects.CLASS_RELATION, relation.oid(), at + 1);
            }
            at -= entry.widths().get(i);
        }
    }

    /// Visits an expression of an enclosing query.
    private void visitAt(int levelsUp, Expr expression) {
        var inner = new ArrayDeque<Query>();
        for (int i = 0; i < levelsUp; i++) {
            inner.push(levels.pop());
        }
        visit(expression);
        while (!inner.isEmpty()) {
            levels.push(inner.pop());
        }
    }
}
