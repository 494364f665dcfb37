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

/// A session's portals by name. A cursor is a portal.
final class Portals {

    private final Map<String, Portal> byName = new LinkedHashMap<>();
    private long created;

    /// The names of the portals that an error has closed. They are kept until the failed block
    /// ends.
    private final Set<String> failed = new HashSet<>();

    /// Returns the number of portals created so far.
    long created() {
        return created;
    }

    long newNumber() {
        return created++;
    }

    /// Adds a portal. Only the unnamed portal may replace an existing one.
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

    /// Returns a portal, or fails with 34000.
    ///
    /// @param kind the word for the error message: portal or cursor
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

    /// Closes the portals at commit. Cursors WITH HOLD store their rows and stay.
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

    /// Closes the portals at rollback. Only held cursors of earlier transactions stay.
    void rollback() {
        failed.clear();
        if (!byName.isEmpty()) {
            removeIf(portal -> !portal.isHeld() && !portal.isBusy);
        }
    }

    /// Like [#rollback], for a failed block that has not ended yet.
    void fail() {
        var names = Set.copyOf(byName.keySet());
        rollback();
        failed.addAll(names);
    }

    /// Whether an open query uses the relation. The unnamed portal counts only while it is
    /// suspended, since the client's next statement replaces it.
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

    /// Expires the portals' snapshots; see [Portal#expire]. If a portal created after `untilMicros`
    /// is still reading, expires only the older portals and returns false.
    boolean expire(long untilMicros) {
        var all = byName.values();
        boolean isOver =
                all.stream().noneMatch(one -> one.createdMicros > untilMicros && one.isReading());
        all.stream()
                .filter(one -> isOver || one.createdMicros <= untilMicros)
                .forEach(Portal::expire);
        return isOver;
    }

    /// Closes the portals created since a savepoint.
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
                    // The other portals must still release their files and views.
                    failure = e;
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    boolean isEmpty() {
        return byName.isEmpty();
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
