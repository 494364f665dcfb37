package dev.mainstay.server.gateway;

import dev.mainstay.consensus.Footprint;
import dev.mainstay.consensus.ProposalFailure;
import dev.mainstay.consensus.ProposalFailure.Reason;
import dev.mainstay.consensus.ProposalFailure.Refused;
import dev.mainstay.consensus.ProposalFailure.Unknown;
import dev.mainstay.consensus.ReplicatedLog;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.support.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A command whose client waits on this node, across all its attempts.
///
/// Any thread. The mutable fields are guarded by `this`, which is held only briefly.
public final class PendingCommand {

    /// Only the retries of one client share a transaction id, so a few are enough.
    private static final int LISTENERS_MAX = 100;

    final long beganNanos = System.nanoTime();
    private final TxnId id;
    private final byte[] command;
    private final Footprint footprint;
    private final PendingCommands pending;

    /// See [Gateway#writeEarly].
    private final @Nullable Runnable appended;

    /// Null once the command is finished.
    private @Nullable List<Consumer<Outcome>> listeners;

    private Deadline deadline;

    /// The number of the current attempt; 0 between attempts.
    private int attempt;

    private int attempts;

    /// Whether an earlier attempt may have reached the log.
    private boolean isInDoubt;

    private Reason lastReason = Reason.NOT_LEADER;

    /// Whether the result will be complete: the command is not a KvTxn, or the apply thread knew in
    /// advance that it must keep the responses of the operations.
    private boolean isExpected;

    /// Whether a listener needs the responses of the KvTxn's operations.
    private boolean hasAnswers;

    PendingCommand(
            TxnId id,
            byte[] command,
            Footprint footprint,
            boolean hasAnswers,
            Deadline deadline,
            @Nullable Runnable appended,
            Consumer<Outcome> done,
            PendingCommands pending) {
        this.appended = appended;
        this.footprint = footprint;
        this.hasAnswers = hasAnswers;
        this.isExpected = !hasAnswers;
        this.id = id;
        this.command = command;
        this.deadline = deadline;
        this.listeners = new ArrayList<>(List.of(done));
        this.pending = pending;
    }

    public TxnId id() {
        return id;
    }

    /// Returns the encoded command, which the caller must not change.
    public byte[] command() {
        return command;
    }

    /// Proposes the command to this member's log.
    void propose(ReplicatedLog log, int which) {
        if (appended == null) {
            log.propose(command, footprint, lost -> attemptFailed(which, lost));
        } else {
            log.proposeEarly(command, footprint, appended, lost -> attemptFailed(which, lost));
        }
    }

    public synchronized Deadline deadline() {
        return deadline;
    }

    /// Reports that an attempt failed. Ignored if it is not the current attempt, or the command is
    /// finished.
    public void attemptFailed(int which, ProposalFailure lost) {
        synchronized (this) {
            assert which > 0 && which <= attempts : id + " has had no attempt " + which;
            if (listeners == null || attempt != which) {
                return;
            }
            attempt = 0;
            switch (lost) {
                case Refused(var reason, _) -> lastReason = reason;
                case Unknown(var reason) -> {
                    lastReason = reason;
                    isInDoubt = true;
                }
            }
        }
        pending.attemptFailed(this, lost);
    }

    /// Begins an attempt and returns its number; 0 if the command is finished.
    synchronized int beginAttempt() {
        assert attempt == 0 : id + " is sent again while attempt " + attempt + " is in flight";
        if (listeners == null) {
            return 0;
        }
        attempts++;
        attempt = attempts;
        return attempt;
    }

    /// Fails the current attempt with an unknown outcome, because it may be in a part of the log
    /// that this member did not apply itself.
    void failAsUnknown() {
        int which;
        synchronized (this) {
            which = attempt;
        }
        if (which != 0) {
            attemptFailed(which, new Unknown(Reason.NOT_LEADER));
        }
    }

    /// Fails the current attempt because its entry had no room for it. It is retried in another
    /// entry.
    void postponed() {
        int which;
        synchronized (this) {
            which = attempt;
        }
        if (which != 0) {
            attemptFailed(which, new Refused(Reason.QUEUE_FULL, null));
        }
    }

    synchronized void expect() {
        isExpected = true;
    }

    synchronized boolean isExpected() {
        return isExpected;
    }

    /// Returns whether the command is finished, so that no client waits for it.
    public synchronized boolean isOver() {
        return listeners == null;
    }

    /// Finishes the command, and returns its listeners combined into one; null if it was finished
    /// already.
    synchronized @Nullable Consumer<Outcome> takeListener() {
        var taken = listeners;
        listeners = null;
        if (taken == null) {
            return null;
        }
        return taken.size() == 1
                ? taken.getFirst()
                : outcome -> taken.forEach(listener -> PendingCommands.deliver(listener, outcome));
    }

    enum Joined {
        YES,
        OVER,
        TOO_MANY
    }

    /// Adds another client that waits for the same transaction, until `until`.
    ///
    /// @param needsAnswers whether the client needs the responses of the operations
    synchronized Joined join(Consumer<Outcome> another, boolean needsAnswers, Deadline until) {
        if (listeners == null) {
            return Joined.OVER;
        }
        if (listeners.size() >= LISTENERS_MAX) {
            return Joined.TOO_MANY;
        }
        deadline = deadline.later(until);
        if (needsAnswers && !hasAnswers) {
            // The apply thread may already have decided not to keep the responses.
            hasAnswers = true;
            isExpected = false;
        }
        listeners.add(another);
        return Joined.YES;
    }

    /// Returns whether an attempt before the current one may have reached the log.
    synchronized boolean isInDoubt() {
        return isInDoubt;
    }

    /// A failure and its listener, taken together so that no later attempt can contradict the
    /// failure.
    record End(Consumer<Outcome> listener, ProposalFailure why) {}

    /// Finishes the command after a final refusal. The outcome is still unknown if an earlier
    /// attempt is in doubt. Returns null if the command was finished already.
    synchronized @Nullable End endAfter(Refused last) {
        assert attempt == 0 : id + " is refused, but attempt " + attempt + " may commit";
        return end(isInDoubt ? new Unknown(last.reason()) : last);
    }

    /// Finishes the command if its deadline has passed; otherwise, or if it was finished, returns
    /// null.
    synchronized @Nullable End endAtDeadline(long now) {
        if (!deadline.hasPassedAt(now)) {
            return null;
        }
        return end(
                isInDoubt || attempt != 0
                        ? new Unknown(Reason.TIMED_OUT)
                        : new Refused(lastReason, null));
    }

    private @Nullable End end(ProposalFailure why) {
        var listener = takeListener();
        return listener == null ? null : new End(listener, why);
    }
}
