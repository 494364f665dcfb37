package dev.mainstay.sql.session;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.service.Backend;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A session's portals by name. A cursor is a portal.
public final class Portals {

    private final Map<String, Portal> byName = new LinkedHashMap<>();
    private long created;

    /// The portals that an error has closed. They keep their names until the failed block ends.
    private final Map<String, Portal> failed = new HashMap<>();

    /// Returns the number of portals created so far.
    public long created() {
        return created;
    }

    public long newNumber() {
        return created++;
    }

    /// Adds a portal. Only the unnamed portal may replace an existing one.
    public void add(Portal portal) {
        claim(portal.name);
        byName.put(portal.name, portal);
    }

    /// Frees the name of the unnamed portal, or fails with 42P03 if another name is taken.
    void claim(String name) {
        if (name.isEmpty()) {
            remove(name);
        } else if (byName.containsKey(name) || failed.containsKey(name)) {
            throw new SqlException(
                    SqlState.DUPLICATE_CURSOR, "cursor \"" + name + "\" already exists");
        }
    }

    /// Notes a portal that has failed before it was added.
    void addFailed(Portal portal) {
        failed.put(portal.name, portal);
    }

    Portal getEvenIfFailed(String name) {
        var closed = failed.get(name);
        return closed == null ? get(name, "portal") : closed;
    }

    public @Nullable Portal find(String name) {
        return byName.get(name);
    }

    /// Returns a portal, or fails with 34000.
    ///
    /// @param kind the word for the error message: portal or cursor
    public Portal get(String name, String kind) {
        var found = byName.get(name);
        if (found == null) {
            throw new SqlException(
                    SqlState.INVALID_CURSOR_NAME, kind + " \"" + name + "\" does not exist");
        }
        return found;
    }

    public void remove(String name) {
        failed.remove(name);
        var portal = byName.remove(name);
        if (portal != null) {
            portal.close();
        }
    }

    /// Closes all portals that are not executing.
    public void removeAll() {
        removeIf(portal -> !portal.isBusy);
    }

    public List<Portal> list() {
        return List.copyOf(byName.values());
    }

    /// Stores the rows of one more cursor WITH HOLD, before a commit. Returns false if there is
    /// none left.
    boolean holdNext() {
        for (var portal : byName.values()) {
            if (portal.options.isHold() && portal.canBeHeld()) {
                portal.hold();
                return true;
            }
        }
        return false;
    }

    /// Returns whether a commit would run the query of a cursor WITH HOLD, which may write.
    boolean hasAnyToHold() {
        return byName.values().stream().anyMatch(one -> one.options.isHold() && one.canBeHeld());
    }

    /// Stores the rows of the cursors of FOR loops, before a procedure ends its transaction.
    public void holdPinned() {
        list().stream()
                .filter(portal -> portal.isPinned && portal.canBeHeld())
                .forEach(Portal::hold);
    }

    /// Closes the portals that end with their transaction.
    void endTransaction() {
        failed.clear();
        if (!byName.isEmpty()) {
            removeIf(portal -> !portal.isHeld() && !portal.isBusy);
        }
    }

    /// Like [#endTransaction], for a failed block that has not ended yet.
    void fail() {
        var all = new HashMap<>(failed);
        all.putAll(byName);
        endTransaction();
        all.keySet().removeAll(byName.keySet());
        failed.putAll(all);
    }

    boolean hasFailed(String name) {
        return failed.containsKey(name);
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
    public void rollbackTo(long number) {
        failed.clear();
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

    public List<Backend.Cursor> all() {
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
