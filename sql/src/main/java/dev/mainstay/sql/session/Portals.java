package dev.mainstay.sql.session;

import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.service.Backend;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A session's portals and cursors by name: they are the same thing.
final class Portals {

    private final Map<String, Portal> byName = new LinkedHashMap<>();
    private long made;

    /// The portals that an error has closed. Their names stay until the failed block ends.
    private final Set<String> failed = new HashSet<>();

    /// How many were ever made.
    long made() {
        return made;
    }

    long newNumber() {
        return made++;
    }

    /// Puts it under its name; only the unnamed one replaces another.
    void add(Portal portal) {
        var before = byName.get(portal.name);
        if (before != null) {
            if (!portal.name.isEmpty()) {
                throw new SqlException(
                        SqlState.DUPLICATE_CURSOR, "cursor \"" + portal.name + "\" already exists");
            }
            before.close();
        }
        byName.put(portal.name, portal);
    }

    @Nullable Portal find(String name) {
        return byName.get(name);
    }

    /// @param kind what the error calls it: portal or cursor
    Portal get(String name, String kind) {
        var found = byName.get(name);
        if (found == null) {
            throw new SqlException(
                    SqlState.INVALID_CURSOR_NAME, kind + " \"" + name + "\" does not exist");
        }
        return found;
    }

    void remove(String name) {
        failed.remove(name);
        var portal = byName.remove(name);
        if (portal != null) {
            portal.close();
        }
    }

    void removeAll() {
        removeIf(_ -> true);
    }

    /// The transaction commits: only cursors WITH HOLD stay, with all their rows.
    void commit() {
        failed.clear();
        if (!byName.isEmpty()) {
            for (var portal : byName.values()) {
                if (portal.options.isHold()) {
                    portal.hold();
                }
            }
            removeIf(portal -> !portal.isHeld() && !portal.isBusy);
        }
    }

    /// The transaction is undone: only cursors of earlier ones stay.
    void rollback() {
        failed.clear();
        if (!byName.isEmpty()) {
            removeIf(portal -> !portal.isHeld() && !portal.isBusy);
        }
    }

    /// As [#rollback], for a block that has failed and waits for its end.
    void fail() {
        var names = Set.copyOf(byName.keySet());
        rollback();
        failed.addAll(names);
    }

    /// Whether a query that has begun and is not closed uses the relation. The unnamed portal
    /// counts only while it is suspended, since the client's next statement replaces it.
    boolean isAnyReading(int relation) {
        for (var portal : byName.values()) {
            var plan = portal.compiled.prepared();
            boolean isOpen =
                    portal.name.isEmpty()
                            ? portal.isReading()
                            : portal.running() != null && !portal.isHeld();
            // The portal of DECLARE or EXPLAIN itself has the plan too, but does not run it.
            boolean isQuery =
                    portal.snapshot != null
                            || portal.compiled.source().statement() instanceof SelectStmt;
            if (isOpen && isQuery && !portal.isBusy && plan != null && plan.isQueryOf(relation)) {
                return true;
            }
        }
        return false;
    }

    boolean hasFailed(String name) {
        return failed.contains(name) && !byName.containsKey(name);
    }

    /// See [Portal#expire]. False if one that was made after `untilMicros` still reads: then those
    /// are left alone.
    boolean expire(long untilMicros) {
        var all = byName.values();
        boolean isOver =
                all.stream().noneMatch(one -> one.createdMicros > untilMicros && one.isReading());
        all.stream()
                .filter(one -> isOver || one.createdMicros <= untilMicros)
                .forEach(Portal::expire);
        return isOver;
    }

    /// A savepoint is returned to: those made since then end.
    void rollbackTo(long number) {
        removeIf(portal -> portal.number >= number);
    }

    private void removeIf(Predicate<Portal> condition) {
        RuntimeException failure = null;
        for (var all = byName.values().iterator(); all.hasNext(); ) {
            var portal = all.next();
            if (condition.test(portal)) {
                all.remove();
                try {
                    portal.close();
                } catch (RuntimeException e) {
                    // The others hold files and views too.
                    failure = e;
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    List<Backend.Cursor> all() {
        return byName.values().stream()
                .filter(portal -> !portal.name.isEmpty())
                .map(portal ->
                        new Backend.Cursor(
                                portal.name,
                                portal.compiled.source().text(),
                                portal.options.isHold(),
                                portal.options.isBinary(),
                                portal.isScrollable(),
                                portal.createdMicros))
                .toList();
    }
}
