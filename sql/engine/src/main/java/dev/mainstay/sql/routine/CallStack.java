package dev.mainstay.sql.routine;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// The routines that are running in a session, innermost last. It supplies the CONTEXT of errors
/// and notices, and belongs to the session's thread.
public final class CallStack {

    /// One running routine.
    interface Entry {

        /// Returns the routine's lines of an error context.
        ///
        /// @param isInner whether the error arose inside a SQL statement that this routine runs
        String where(boolean isInner);
    }

    private final List<Entry> entries = new ArrayList<>();

    void enter(Entry entry) {
        entries.add(entry);
    }

    void leave() {
        entries.removeLast();
    }

    /// Returns the context for an event in the innermost routine itself.
    String context() {
        return context(false);
    }

    /// Returns the context for an event in a SQL statement of the innermost routine, or null if no
    /// routine runs.
    public @Nullable String ofStatement() {
        return entries.isEmpty() ? null : context(true);
    }

    private String context(boolean isInStatement) {
        var lines = new StringJoiner("\n");
        for (int i = entries.size() - 1; i >= 0; i--) {
            lines.add(entries.get(i).where(isInStatement || i < entries.size() - 1));
        }
        return lines.toString();
    }
}
