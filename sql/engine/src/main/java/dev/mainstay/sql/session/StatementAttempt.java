package dev.mainstay.sql.session;

import dev.mainstay.sql.service.RetryLog;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Supplier;

/// The session's [RetryLog]. It records only between [#begin] and [#forbid].
public final class StatementAttempt implements RetryLog {

    private SequencedMap<Object, Runnable> saved = new LinkedHashMap<>();
    private boolean canRetry;
    private long number;

    /// Begins an attempt of a statement that is a whole transaction.
    public void begin() {
        forbid();
        canRetry = true;
        number++;
    }

    /// Returns the number of the attempt that began last.
    long number() {
        return number;
    }

    public boolean canRetry() {
        return canRetry;
    }

    @Override
    public void save(Object part, Supplier<Runnable> state) {
        if (canRetry && !saved.containsKey(part)) {
            saved.put(part, state.get());
        }
    }

    @Override
    public void forbid() {
        canRetry = false;
        if (!saved.isEmpty()) {
            saved = new LinkedHashMap<>();
        }
    }

    /// Restores what the attempt has changed, and begins the next attempt.
    void undo() {
        saved.sequencedValues().reversed().forEach(Runnable::run);
        begin();
    }
}
