package dev.mainstay.sql.service;

import java.util.function.Supplier;

/// Collects what a statement changes outside its transaction, so that an automatic retry starts
/// from the state that the first attempt found. Before such a change, code calls [#save], or
/// [#forbid] if the change cannot be undone. Either call also ends a `DryRun`.
public interface RetryLog {

    /// Saves a part of the session's state, unless this attempt has saved the part already. The
    /// parts are restored in reverse order.
    ///
    /// @param state captures the part, and returns the action that restores it
    void save(Object part, Supplier<Runnable> state);

    /// Keeps the running statement from being retried.
    void forbid();

    /// Like [#forbid], before an effect that outlasts even the session. Throws 40003 if the client
    /// repeats a statement that may have run.
    void beforeLastingEffect();
}
