package dev.mainstay.sql.query;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;

/// Collects the tables, views and columns that a query reads and writes, for privilege checks.
public final class TableUses {

    /// One query level during the walk, with the columns read so far of each range table entry.
    private static final class Level {

        private final Query query;
        private final int asOwnerOf;
        private final List<Set<Integer>> read = new ArrayList<>();
        private final Set<String> usedCtes = new HashSet<>();

        /// The columns of the written table that the statement itself names, outside a view's
        /// condition.
        private final Set<Integer> named = new HashSet<>();

        private Level(Query query, int asOwnerOf) {
            this.query = query;
            this.asOwnerOf = asOwnerOf;
            query.range.forEach(_ -> read.add(new HashSet<>()));
        }
    }

    /// The enclosing query levels, innermost first.
    private final Deque<Level> levels = new ArrayDeque<>();

    private final List<TableUse> found = new ArrayList<>();

    /// Accepts the oids of `security_invoker` views.
    private final IntPredicate isSecurityInvoker;

    private final Listener listener;

    /// Receives the range table entry behind each use of a table.
    @FunctionalInterface
    public interface Listener {
        void used(Query query, int entry, TableUse use);
    }

    private TableUses(IntPredicate isSecurityInvoker, Listener listener) {
        this.isSecurityInvoker = isSecurityInvoker;
        this.listener = listener;
    }

    /// @param isSecurityInvoker tests whether the view with an oid has `security_invoker`
    public static List<TableUse> of(Query query, IntPredicate isSecurityInvoker) {
        return of(query, 0, isSecurityInvoker, (_, _, _) -> {});
    }

    /// @param asOwnerOf the view whose owner runs the query, or 0
    public static List<TableUse> of(
            Query query, int asOwnerOf, IntPredicate isSecurityInvoker, Listener listener) {
        var accesses = new TableUses(isSecurityInvoker, listener);
        accesses.visit(query, asOwnerOf);
        return List.copyOf(accesses.found);
    }

    private void visit(Query query, int inherited) {
        int asOwnerOf = query.definedBy == null ? inherited : through(query.definedBy, 0);
        var level = new Level(query, asOwnerOf);
        levels.push(level);
        // A column of a join counts as read only if the query refers to it.
        QueryTree.eachButJoins(query, this::visit);
        for (var entry : query.range) {
            if (entry instanceof RangeEntry.Subquery subquery) {
                visit(subquery.query(), through(subquery.view(), asOwnerOf));
            } else if (entry instanceof RangeEntry.CteReference cte) {
                up(cte.levelsUp()).usedCtes.add(cte.name());
            }
        }
        // In reverse, since a WITH item may use earlier ones. An unused item runs only if it
        // writes.
        for (var cte : query.ctes.reversed()) {
            if (cte.query().command != Query.Command.SELECT
                    || level.usedCtes.contains(cte.name())) {
                visit(cte.query(), asOwnerOf);
            }
        }
        levels.pop();
        for (int i = 1; i <= query.range.size(); i++) {
            switch (query.range.get(i - 1)) {
                case RangeEntry.Table table when table.isInFrom() -> add(level, table, i);
                case RangeEntry.Subquery view when view.view() != 0 -> add(level, view, i);
                default -> {}
            }
        }
        // Last, because the columns that a view's check reads need no privilege.
        levels.push(level);
        for (var check : query.viewChecks) {
            if (check.kind() == Query.CheckKind.VIEW) {
                visit(check.condition());
            }
        }
        levels.pop();
    }

    /// Returns `asOwnerOf` for the relations below `view`: 0 if the view has `security_invoker`.
    private int through(int view, int asOwnerOf) {
        return view == 0 ? asOwnerOf : isSecurityInvoker.test(view) ? 0 : view;
    }

    private Level up(int count) {
        var walk = levels.iterator();
        var level = walk.next();
        for (int i = 0; i < count; i++) {
            level = walk.next();
        }
        return level;
    }

    private static boolean locks(Query query, int entry) {
        return query.rowMarks.stream().anyMatch(mark -> mark.entry() == entry);
    }

    private void add(Level level, RangeEntry.Subquery view, int entry) {
        var query = level.query;
        var read = level.read.get(entry - 1);
        if (entry == query.resultEntry) {
            add(view.view(), level.asOwnerOf, letters(query), read, query.writtenColumns);
            addMergeInsert(query, view.view(), level.asOwnerOf, query.mergeInsertedColumns);
        } else {
            addRead(view.view(), level.asOwnerOf, locks(query, entry), read);
        }
    }

    private void add(Level level, RangeEntry.Table table, int entry) {
        var query = level.query;
        var read = level.read.get(entry - 1);
        if (table.past() != null) {
            found.add(new TableUse(0, 0, TableUse.Purpose.READ, "r", read, Set.of(), table.past()));
            listener.used(query, entry, found.getLast());
            return;
        }
        if (entry != query.resultEntry) {
            addRead(table.relation(), level.asOwnerOf, locks(query, entry), read);
            listener.used(query, entry, found.getLast());
            return;
        }
        var conflict = query.onConflict;
        boolean isUpsert = conflict != null && conflict.isUpdate();
        if (conflict != null) {
            // The arbiter columns, and the columns used through EXCLUDED, count as read.
            read.addAll(query.arbiterColumns);
            if (conflict.excludedEntry() != 0) {
                read.addAll(level.read.get(conflict.excludedEntry() - 1));
            }
        }
        var letters = letters(query);
        var updated = conflict == null ? Set.<Integer>of() : columns(conflict.assignments());
        int view = query.writtenView;
        if (view != 0) {
            add(
                    view,
                    level.asOwnerOf,
                    letters,
                    ofView(query.viewColumns, level.named),
                    ofView(query.viewColumns, query.writtenColumns));
            addMergeInsert(
                    query,
                    view,
                    level.asOwnerOf,
                    ofView(query.viewColumns, query.mergeInsertedColumns));
            if (isUpsert) {
                add(view, level.asOwnerOf, "w", Set.of(), ofView(query.viewColumns, updated));
            }
        }
        int owner = through(view, level.asOwnerOf);
        for (var inner : query.innerViews) {
            var shown = inner.columns();
            var named = ofView(shown, level.named);
            add(inner.view(), owner, letters, named, ofView(shown, query.writtenColumns));
            addMergeInsert(query, inner.view(), owner, ofView(shown, query.mergeInsertedColumns));
            if (isUpsert) {
                add(inner.view(), owner, "w", Set.of(), ofView(shown, updated));
            }
            owner = through(inner.view(), owner);
        }
        add(table.relation(), owner, letters, read, query.writtenColumns);
        listener.used(query, entry, found.getLast());
        if (isUpsert) {
            add(table.relation(), owner, "w", Set.of(), updated);
        }
        addMergeInsert(query, table.relation(), owner, query.mergeInsertedColumns);
    }

    private void addMergeInsert(Query query, int relation, int asOwnerOf, Set<Integer> columns) {
        if (query.mergeActions.stream()
                .anyMatch(action -> action.command() == Query.Command.INSERT)) {
            add(relation, asOwnerOf, "a", Set.of(), columns);
        }
    }

    private void add(
            int relation, int asOwnerOf, String letters, Set<Integer> read, Set<Integer> written) {
        var privileges = read.isEmpty() ? letters : letters + "r";
        found.add(
                new TableUse(
                        relation, asOwnerOf, TableUse.Purpose.WRITE, privileges, read, written));
    }

    private void addRead(int relation, int asOwnerOf, boolean locksRows, Set<Integer> read) {
        var purpose = locksRows ? TableUse.Purpose.LOCK_ROWS : TableUse.Purpose.READ;
        found.add(
                new TableUse(relation, asOwnerOf, purpose, locksRows ? "rw" : "r", read, Set.of()));
    }

    private static String letters(Query query) {
        return switch (query.command) {
            case INSERT -> "a";
            case UPDATE -> "w";
            case DELETE -> "d";
            case MERGE -> ofMerge(query);
            case SELECT -> "";
        };
    }

    private static String ofMerge(Query query) {
        var letters = new StringBuilder();
        for (var action : query.mergeActions) {
            switch (action.command()) {
                // INSERT is a use of its own, because it has other columns.
                case INSERT -> {}
                case UPDATE -> letters.append('w');
                case DELETE -> letters.append('d');
                case SELECT, MERGE -> letters.append('r');
            }
        }
        return letters.toString();
    }

    private static Set<Integer> ofView(Map<Integer, Integer> columnsOfView, Set<Integer> columns) {
        var shown = new HashSet<Integer>();
        for (int column : columns) {
            var number = columnsOfView.get(column);
            if (number != null) {
                shown.add(number);
            }
        }
        return shown;
    }

    private static Set<Integer> columns(List<Query.Target> targets) {
        var columns = new HashSet<Integer>();
        targets.forEach(target -> columns.add(target.attribute()));
        return columns;
    }

    private void visit(Expr expression) {
        if (expression instanceof Expr.Var variable) {
            visit(variable);
        } else if (expression instanceof Expr.SubLink link) {
            visit(link.query(), levels.element().asOwnerOf);
        }
        ExprTree.each(expression, this::visit);
    }

    private void visit(Expr.Var variable) {
        var level = up(variable.levelsUp());
        int entry =
                level.query.isOldOrNew(variable.entry())
                        ? level.query.resultEntry
                        : variable.entry();
        int place = entry - 1;
        if (entry == level.query.resultEntry && variable.location() > 0) {
            level.named.add(variable.attribute());
        }
        if (!level.read.get(place).add(variable.attribute())
                || !(level.query.range.get(place) instanceof RangeEntry.Join join)) {
            return;
        }
        var behind =
                variable.attribute() == 0
                        ? join.expressions()
                        : List.of(join.expressions().get(variable.attribute() - 1));
        behind.forEach(expression -> visit(LevelShift.raise(expression, variable.levelsUp())));
    }
}
