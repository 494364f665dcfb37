package dev.mainstay.sql.routine;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// The code that runs in a session at present, the innermost last. One thread.
public final class CallStack {

    /// Where a piece of code stands.
    interface Place {

        /// The lines that it adds to an error's context.
        ///
        /// @param isInner whether other code runs in a statement of this one
        String where(boolean isInner);
    }

    private final List<Place> places = new ArrayList<>();

    void enter(Place place) {
        places.add(place);
    }

    void leave() {
        places.removeLast();
    }

    /// The whole context of what the innermost code does.
    String context() {
        return context(false);
    }

    /// The whole context of what a statement of the innermost code does; null if none runs.
    public @Nullable String ofStatement() {
        return places.isEmpty() ? null : context(true);
    }

    private String context(boolean isInStatement) {
        var lines = new StringJoiner("\n");
        for (int i = places.size() - 1; i >= 0; i--) {
            lines.add(places.get(i).where(isInStatement || i < places.size() - 1));
        }
        return lines.toString();
    }
}
