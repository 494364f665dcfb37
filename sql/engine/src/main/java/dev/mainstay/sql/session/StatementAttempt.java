package dev.mainstay.sql.session;

import dev.mainstay.sql.service.RetryLog;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Supplier;

/// The session's [RetryLog]. It records only between [#begin] and [#end].
public final class StatementAttempt implements RetryLog {

    private final SessionContext context;
    private SequencedMap<Object, Runnable> saved = new LinkedHashMap<>();
    private boolean canRetry;
    private long number;

    StatementAttempt(SessionContext context) {
        this.context = context;
    }

    /// Begins an attempt of a statement that is a whole transaction.
    public void begin() {
        end();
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
        // A real run keeps its prediction, which goes on after `nextval`.
        var begun = context.block.begun();
        if (begun != null && begun.dryRun.isRunning()) {
            begun.dryRun.beforeEffect();
        }
        if (canRetry && !saved.containsKey(part)) {
            saved.put(part, state.get());
        }
    }

    @Override
    public void forbid() {
        context.env.beforeEffect();
        end();
    }

    @Override
    public void beforeLastingEffect() {
        forbid();
        context.failover.checkNotRepeated();
    }

    /// Ends the attempt, so that no retry follows.
    void end() {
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
