package dev.mainstay.sql.ddl.index;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Relation.Reference;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.UserOperator;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Rebuilds the indexes that call a function whose results may have changed. PostgreSQL leaves that
/// to the user, and its scans miss rows meanwhile. A change fails if its rebuild does.
public final class FunctionIndexes {

    private final DdlStatement ddl;

    public FunctionIndexes(DdlStatement ddl) {
        this.ddl = ddl;
    }

    /// Does nothing if the function computes the same as before. The catalog must already hold the
    /// new definition.
    public void rebuild(Routine before, Routine now) {
        if (computesTheSame(before, now)) {
            return;
        }
        var changed = withCallers(now);
        var tables = new TreeSet<Integer>();
        for (int function : changed) {
            ddl.view().relationsMentioning(function).forEach(table -> tables.add(table.oid()));
        }
        for (int oid : tables) {
            var table = table(oid);
            if (!hasEntries(table)) {
                continue;
            }
            for (var index : table.indexes()) {
                if (table.references().stream()
                        .anyMatch(
                                use -> use.dependent() == index.oid() && isCallOf(use, changed))) {
                    rebuildIndex(table(oid), index);
                }
            }
        }
    }

    private Relation table(int oid) {
        return Objects.requireNonNull(ddl.view().relation(oid));
    }

    /// Returns false for a partitioned table, and for a temporary table of another session.
    private boolean hasEntries(Relation table) {
        return !table.isPartitioned()
                && (table.session() == 0
                        || table.namespace() == ddl.context.catalog().temporaryNamespace());
    }

    private void rebuildIndex(Relation table, Index index) {
        try {
            new Reindex(ddl).run(table, List.of(index));
        } catch (SqlException e) {
            throw e.isOfSessionOrNode()
                    ? e
                    : e.withHint(
                            "Index \"%s\" must be rebuilt for the new definition. Correct the rows, or drop the index first."
                                    .formatted(index.name()));
        }
        ddl.notice(
                "rebuilt index \"%s\", which calls the changed function".formatted(index.name()));
    }

    private static boolean computesTheSame(Routine a, Routine b) {
        return a.source().equals(b.source())
                && Objects.equals(a.aggregate(), b.aggregate())
                && a.parameters().equals(b.parameters())
                && a.isStrict() == b.isStrict()
                && a.settings().equals(b.settings());
    }

    /// Returns the oids of the function and of all that may call it, directly or not. A body in
    /// quotes lists no references, so it counts as a caller if it has the name before a
    /// parenthesis.
    private Set<Integer> withCallers(Routine function) {
        var found = new HashSet<>(List.of(function.oid()));
        var routines = ddl.view().routines();
        var waiting = new ArrayDeque<>(List.of(function));
        while (!waiting.isEmpty()) {
            var called = waiting.remove();
            var operators =
                    UserOperator.all(ddl.view()).stream()
                            .filter(operator -> operator.function() == called.oid())
                            .toList();
            operators.forEach(operator -> found.add(operator.oid()));
            var call =
                    Pattern.compile(
                            "(?i)(?<![\\w$])" + Pattern.quote(called.name()) + "\"?\\s*\\(");
            for (var routine : routines) {
                Interrupts.check();
                boolean isCaller =
                        routine.references().stream().anyMatch(use -> isCallOf(use, found))
                                || (!routine.isStandard()
                                        && (call.matcher(routine.source()).find()
                                                || operators.stream()
                                                        .anyMatch(operator ->
                                                                routine.source()
                                                                        .contains(
                                                                                operator.name()))));
                if (isCaller && found.add(routine.oid())) {
                    waiting.add(routine);
                }
            }
        }
        return found;
    }

    private static boolean isCallOf(Reference use, Set<Integer> functions) {
        return (use.catalog() == BuiltInObjects.CLASS_PROCEDURE
                        || use.catalog() == BuiltInObjects.CLASS_OPERATOR)
                && functions.contains(use.object());
    }
}
