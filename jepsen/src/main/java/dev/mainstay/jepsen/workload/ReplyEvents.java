package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.history.OpFailure;
import java.util.Arrays;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/// How the store's response is recorded in the history.
sealed interface ReplyEvents {

    /// The call succeeded.
    ///
    /// @param revision the response's revision; 0 if it has none
    /// @param term the response's term; 0 if it has none
    record Ok(@Nullable Object value, long revision, long term) implements ReplyEvents {}

    /// The store rejected the call, so it certainly had no effect.
    record Declined(OpFailure failure) implements ReplyEvents {}

    static ReplyEvents ok(@Nullable Object value, long revision) {
        return new Ok(value, revision, 0);
    }

    /// Returns the reply for a failed comparison.
    static ReplyEvents differs() {
        return new Declined(
                new OpFailure(OpFailure.Kind.PRECONDITION, "the comparison did not hold"));
    }

    static ReplyEvents declined(OpFailure.Kind kind, String why) {
        return new Declined(new OpFailure(kind, why));
    }

    /// Builds an event's value: a list that may hold nulls.
    static Object tree(@Nullable Object... items) {
        return Collections.unmodifiableList(Arrays.<@Nullable Object>asList(items));
    }
}
