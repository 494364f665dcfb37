package dev.mainstay.jepsen.history;

import org.jspecify.annotations.Nullable;

/// A call: its invocation and its completion, if there was one.
public record Op(Event invoke, @Nullable Event completion) {

    /// The end of a call that may take effect at any later time.
    public static final long NEVER = Long.MAX_VALUE;

    /// Returns the call's outcome, which is unknown if it has no completion.
    public Event.Type type() {
        return completion == null ? Event.Type.INFO : completion.type();
    }

    public boolean isOk() {
        return type() == Event.Type.OK;
    }

    public boolean isUnknown() {
        return type() == Event.Type.INFO;
    }

    public String function() {
        return invoke.function();
    }

    /// Returns the completion's value if the call succeeded, else the arguments.
    public @Nullable Object value() {
        return completion != null && isOk() ? completion.value() : invoke.value();
    }

    public CallMetadata about() {
        return completion == null ? invoke.about() : completion.about();
    }

    /// Returns the index of the invocation in the order of events.
    public long begin() {
        return invoke.index();
    }

    /// Returns the event index by which the call had certainly taken effect, or [#NEVER] if that is
    /// unknown.
    public long end() {
        return completion == null || isUnknown() ? NEVER : completion.index();
    }
}
