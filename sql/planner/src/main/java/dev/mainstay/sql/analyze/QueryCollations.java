package dev.mainstay.sql.analyze;

import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.CollatedOperators;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.QueryTree;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Derives the collations of one query level: of its range table's columns, its sort and group keys
/// and its set operations. [ExpressionCollations] does the same for its expressions. PostgreSQL:
/// `assign_query_collations`.
final class QueryCollations {

    final AnalysisState analysis;
    private final CollationCatalog collations;
    private final Query query;
    private final @Nullable QueryCollations parent;

    /// The levels of the whole statement, so that each is derived once.
    private final IdentityHashMap<Query, QueryCollations> levels;

    private final Map<Integer, List<DerivedCollation>> entries = new HashMap<>();

    /// The table of an expression outside any query, for all its range table entries.
    private @Nullable Relation table;

    private @Nullable List<DerivedCollation> results;

    /// Whether the level comes from SQL in the catalog.
    private final boolean isStored;

    QueryCollations(AnalysisState analysis, Query query) {
        this(analysis, query, null);
    }

    private QueryCollations(AnalysisState analysis, Query query, @Nullable QueryCollations parent) {
        this.analysis = analysis;
        this.collations = analysis.collations;
        this.query = query;
        this.parent = parent;
        this.levels = parent == null ? new IdentityHashMap<>() : parent.levels;
        isStored =
                parent == null ? analysis.isStoredText() : parent.isStored || parent.isView(query);
    }

    private boolean isView(Query subquery) {
        return query.range.stream()
                .anyMatch(entry ->
                        entry instanceof RangeEntry.Subquery view
                                && view.view() != 0
                                && view.query().equals(subquery));
    }

    /// Resolves a conflict about case in stored SQL. Release 0.4 accepted such views, checks and
    /// indexes, and their values must not change.
    DerivedCollation resolve(DerivedCollation derived) {
        return isStored ? derived.withFirstCtype() : derived;
    }

    /// Returns the level of an expression in DDL or in a routine.
    static QueryCollations ofTable(AnalysisState analysis, @Nullable Relation table) {
        var level = new QueryCollations(analysis, new Query());
        level.table = table;
        return level;
    }

    QueryCollations below(Query subquery) {
        return levels.computeIfAbsent(subquery, _ -> new QueryCollations(analysis, subquery, this));
    }

    private QueryCollations up(int count) {
        return count == 0 ? this : Objects.requireNonNull(parent).up(count - 1);
    }

    /// Gives the query's operators and calls their collations, in place. Returns the collations of
    /// the result columns.
    List<DerivedCollation> bind() {
        if (results != null) {
            return results;
        }
        QueryTree.eachSubquery(query, subquery -> below(subquery).bind());
        query.ctes.stream().filter(Query.Cte::isRecursive).forEach(this::checkRecursion);
        if (query.setOperation != null) {
            var operation = bind(query.setOperation);
            query.setOperation = operation.tree();
            // The targets name the columns of the leftmost operand, and mean those of the result.
            entries.put(SetOperationAnalyzer.leftmost(operation.tree()), operation.columns());
        }
        var targets = derive(query.targets);
        query.orderBy = bind(query.orderBy, targets);
        query.groupBy = bind(query.groupBy, targets);
        query.distinct = bind(query.distinct, targets);
        query.windows.replaceAll(window ->
                window.withKeys(
                        bind(window.partitionBy(), targets), bind(window.orderBy(), targets)));
        var columns = query.command == Query.Command.SELECT ? targets : derive(query.returning);
        QueryTree.rewrite(query, this::bind);
        query.viewChecks.replaceAll(this::bind);
        bindInference();
        results = columns;
        query.collations = columns.stream().map(DerivedCollation::determinate).toList();
        return columns;
    }

    /// The checks of policies were bound when they were read, over their own range table.
    private Query.ViewCheck bind(Query.ViewCheck check) {
        return check.kind() == Query.CheckKind.VIEW
                ? new Query.ViewCheck(check.kind(), check.name(), bind(check.condition()))
                : check;
    }

    private void bindInference() {
        var conflict = query.onConflict;
        var inference = conflict == null ? null : conflict.inference();
        if (conflict != null && inference != null) {
            var where = inference.where();
            query.onConflict =
                    conflict.withInference(
                            new Query.Inference(
                                    ExprTree.map(inference.expressions(), this::bind),
                                    where == null ? null : bind(where)));
        }
    }

    Expr bind(Expr expression) {
        return new ExpressionCollations(this).bind(expression);
    }

    DerivedCollation derive(Expr expression) {
        return new ExpressionCollations(this).derive(expression);
    }

    private List<DerivedCollation> derive(List<Query.Target> targets) {
        return targets.stream().map(target -> derive(target.expression())).toList();
    }

    private List<Query.GroupClause> bind(
            List<Query.GroupClause> keys, List<DerivedCollation> targets) {
        var bound = new ArrayList<Query.GroupClause>(keys.size());
        for (var key : keys) {
            int position = 0;
            while (query.targets.get(position).group() != key.group()) {
                position++;
            }
            bound.add(bind(key, targets.get(position)));
        }
        return bound;
    }

    private Query.GroupClause bind(Query.GroupClause key, DerivedCollation derived) {
        derived.checkNoConflict(collations);
        var collator = derived.collator(collations);
        return key.with()
                .equality(CollatedOperators.of(key.equality(), collator))
                .operator(CollatedOperators.of(key.operator(), collator))
                .build();
    }

    private record BoundOperation(Query.SetOperation tree, List<DerivedCollation> columns) {}

    private BoundOperation bind(Query.SetOperation operation) {
        if (!(operation instanceof Query.SetOperation.Node node)) {
            var operand =
                    (RangeEntry.Subquery)
                            query.range.get(SetOperationAnalyzer.leftmost(operation) - 1);
            return new BoundOperation(operation, below(operand.query()).bindOperand());
        }
        var left = bind(node.left());
        var right = bind(node.right());
        var columns = new ArrayList<DerivedCollation>();
        var groups = new ArrayList<Query.GroupClause>();
        for (int i = 0; i < node.types().size(); i++) {
            int type = node.types().get(i);
            var merged = common(type, List.of(left.columns().get(i), right.columns().get(i)));
            if (i < node.groups().size()) {
                groups.add(bind(node.groups().get(i), merged));
            }
            columns.add(merged.referenced(type, 0));
        }
        return new BoundOperation(
                node.with().left(left.tree()).right(right.tree()).groups(groups).build(), columns);
    }

    /// Binds an operand of a set operation; see [Query#wrappedColumns].
    private List<DerivedCollation> bindOperand() {
        var columns = new ArrayList<>(bind());
        if (query.wrappedColumns > 0) {
            var written =
                    below(((RangeEntry.Subquery) query.range.getFirst()).query()).bindOperand();
            for (int i = 0; i < query.wrappedColumns; i++) {
                var own = written.get(i);
                if (own.strength().compareTo(DerivedCollation.Strength.IMPLICIT) > 0) {
                    columns.set(i, own.withType(columns.get(i).type()));
                }
            }
        }
        return columns;
    }

    /// Merges the collations of values that become one column of this type.
    private DerivedCollation common(int type, List<DerivedCollation> values) {
        var merged = DerivedCollation.NONE;
        boolean hasOwn = false;
        for (var value : values) {
            merged = merged.merge(value, collations);
            hasOwn |= collations.ofType(value.type()) != 0;
        }
        return hasOwn || !merged.fields().isEmpty() ? resolve(merged).withType(type) : ofType(type);
    }

    DerivedCollation ofType(int type) {
        return DerivedCollation.implicit(type, collations.ofType(type), 0);
    }

    DerivedCollation of(Expr.Var column) {
        var columns =
                column.attribute() < 0
                        ? List.<DerivedCollation>of()
                        : up(column.levelsUp()).columns(column.entry());
        if (column.attribute() == 0 && column.type() == Oids.RECORD) {
            return DerivedCollation.ofRow(column.type(), columns);
        }
        return column.attribute() <= 0 || column.attribute() > columns.size()
                ? ofType(column.type())
                : columns.get(column.attribute() - 1).referenced(column.type(), column.location());
    }

    private List<DerivedCollation> columns(int entry) {
        var known = entries.get(entry);
        if (known == null) {
            known = query.range.isEmpty() ? columns(table) : columns(query.range.get(entry - 1));
            entries.put(entry, known);
        }
        return known;
    }

    private List<DerivedCollation> columns(RangeEntry entry) {
        return switch (entry) {
            case RangeEntry.Table stored -> columns(stored.descriptor(analysis.catalog));
            case RangeEntry.Subquery view when view.view() != 0 && !analysis.expandsViews ->
                    columns(analysis.catalog.relation(view.view()));
            case RangeEntry.Subquery subquery -> below(subquery.query()).bind();
            case RangeEntry.Join join -> join.expressions().stream().map(this::derive).toList();
            case RangeEntry.Function function -> columns(function);
            case RangeEntry.Values values -> columns(values);
            case RangeEntry.CteReference cte -> up(cte.levelsUp()).columns(cte);
        };
    }

    List<DerivedCollation> columns(@Nullable Relation relation) {
        return relation == null
                ? List.of()
                : relation.columns().stream()
                        .map(one ->
                                DerivedCollation.implicit(one.type(), collations.collation(one), 0))
                        .toList();
    }

    private List<DerivedCollation> columns(RangeEntry.Function function) {
        var columns = new ArrayList<DerivedCollation>();
        for (int i = 0; i < function.calls().size(); i++) {
            var call = function.calls().get(i);
            var fields = columns(analysis.catalog.relationOfType(call.type()));
            for (int field = 0; field < function.widths().get(i); field++) {
                int declared = function.collations().get(columns.size());
                columns.add(
                        declared != 0
                                ? DerivedCollation.implicit(
                                        function.types().get(columns.size()), declared, 0)
                                : field < fields.size()
                                        ? fields.get(field)
                                        : call.type() == Oids.RECORD
                                                ? ofType(function.types().get(columns.size()))
                                                : derive(call));
            }
        }
        return columns;
    }

    private List<DerivedCollation> columns(RangeEntry.Values values) {
        var columns = new ArrayList<DerivedCollation>();
        // The rows of an INSERT are assigned one by one.
        for (int i = 0; query.command != Query.Command.INSERT && i < values.types().size(); i++) {
            int column = i;
            var all = values.rows().stream().map(row -> derive(row.get(column))).toList();
            columns.add(common(values.types().get(i), all));
        }
        return columns;
    }

    /// Returns the columns of one of this level's common table expressions.
    private List<DerivedCollation> columns(RangeEntry.CteReference reference) {
        var cte =
                query.ctes.stream().filter(one -> one.name().equals(reference.name())).findFirst();
        return columns(cte.orElseThrow());
    }

    /// A recursive query has the collations of its non-recursive term.
    private List<DerivedCollation> columns(Query.Cte cte) {
        var level = below(cte.query());
        return cte.isRecursive()
                        && cte.query().setOperation instanceof Query.SetOperation.Node union
                ? level.bind(union.left()).columns()
                : level.bind();
    }

    private void checkRecursion(Query.Cte cte) {
        var first = columns(cte);
        var all = below(cte.query()).bind();
        for (int i = 0; i < Math.min(first.size(), all.size()); i++) {
            int own = first.get(i).usable();
            int overall = all.get(i).usable();
            if (own != 0
                    && own != overall
                    && !DerivedCollation.areAlike(own, overall, collations)) {
                throw new SqlException(
                                SqlState.COLLATION_MISMATCH,
                                ("recursive query \"%s\" column %d has collation \"%s\" in"
                                     + " non-recursive term but collation \"%s\" overall")
                                        .formatted(
                                                cte.name(),
                                                i + 1,
                                                collations.get(own).name(),
                                                overall == 0
                                                        ? "(null)"
                                                        : collations.get(overall).name()))
                        .withHint(
                                "Use the COLLATE clause to set the collation of the non-recursive"
                                        + " term.")
                        .at(first.get(i).location());
            }
        }
    }
}
