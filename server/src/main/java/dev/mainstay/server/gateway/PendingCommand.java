package dev.mainstay.server.gateway;

import dev.mainstay.consensus.Footprint;
import dev.mainstay.consensus.ProposalFailure;
import dev.mainstay.consensus.ProposalFailure.Reason;
import dev.mainstay.consensus.ProposalFailure.Refused;
import dev.mainstay.consensus.ProposalFailure.Unknown;
import dev.mainstay.consensus.ReplicatedLog;
import dev.mainstay.statemachine.command.TxnId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A command whose client waits on this node, through all its attempts.
///
/// Any thread; the fields below `this` are guarded by its monitor, which is only held for a moment.
public final class PendingCommand {

    /// A client that repeats itself has a few; nobody else has the same transaction.
    private static final int LISTENERS_MAX = 100;

    private final TxnId id;
    private final byte[] command;
    private final Footprint footprint;
    private final PendingCommands calls;

    /// See [Gateway#writeEarly].
    private final @Nullable Runnable placed;

    /// Null when it is over.
    private @Nullable List<Consumer<Outcome>> listeners;

    private long deadline;

    /// The number of the attempt that is under way; 0 while it waits for the next one.
    private int attempt;

    private int attempts;

    /// Some attempt may have reached the log.
    private boolean isDoubtful;

    private Reason lastReason = Reason.NOT_LEADER;

    /// The answer can be made: either the command is no KvTxn, or the apply thread knew before that
    /// somebody wants to know what its steps found.
    private boolean isExpected;

    /// Somebody who waits wants to know what the steps found.
    private boolean hasAnswers;

    PendingCommand(
            TxnId id,
            byte[] command,
            Footprint footprint,
            boolean hasAnswers,
            long deadline,
            @Nullable Runnable placed,
            Consumer<Outcome> done,
            PendingCommands calls) {
        this.placed = placed;
        this.footprint = footprint;
        this.hasAnswers = hasAnswers;
        this.isExpected = !hasAnswers;
        this.id = id;
        this.command = command;
        this.deadline = deadline;
        this.listeners = new ArrayList<>(List.of(done));
        this.calls = calls;
    }

    public TxnId id() {
        return id;
    }

    /// The command's bytes; only for reading.
    public byte[] command() {
        return command;
    }

    /// Gives the command to the log of this member.
    void propose(ReplicatedLog log, int which) {
        if (placed == null) {
            log.propose(command, footprint, lost -> lost(which, lost));
        } else {
            log.proposeEarly(command, footprint, placed, lost -> lost(which, lost));
        }
    }

    public synchronized long deadline() {
        return deadline;
    }

    /// An attempt was lost. Ignored when another one is under way, or the call is over.
    public void lost(int which, ProposalFailure lost) {
        synchronized (this) {
            if (listeners == null || attempt != which) {
                return;
            }
            attempt = 0;
            switch (lost) {
                case Refused(var reason, _) -> lastReason = reason;
                case Unknown(var reason) -> {
                    lastReason = reason;
                    isDoubtful = true;
                }
            }
        }
        calls.attemptLost(this, lost);
    }

    /// Begins an attempt, and gives its number; 0 when one is under way or the call is over.
    synchronized int beginAttempt() {
        if (listeners == null || attempt != 0) {
            return 0;
        }
        attempts++;
        attempt = attempts;
        return attempt;
    }

    /// The attempt under way may have been applied in a part of the log that this member did not
    /// apply itself.
    void doubt() {
        int which;
        synchronized (this) {
            which = attempt;
        }
        if (which != 0) {
            lost(which, new Unknown(Reason.NOT_LEADER));
        }
    }

    /// Its entry had no room left for it: it is proposed again, in another one.
    void postponed() {
        int which;
        synchronized (this) {
            which = attempt;
        }
        if (which != 0) {
            lost(which, new Refused(Reason.QUEUE_FULL, null));
        }
    }

    synchronized void expect() {
        isExpected = true;
    }

    synchronized boolean isExpected() {
        return isExpected;
    }

    /// Nobody waits any more.
    public synchronized boolean isOver() {
        return listeners == null;
    }

    /// Takes the listeners as one, who thereby hear once.
    synchronized @Nullable Consumer<Outcome> takeListener() {
        var taken = listeners;
        listeners = null;
        return taken == null
                ? null
                : outcome -> taken.forEach(listener -> PendingCommands.tell(listener, outcome));
    }

    enum Joined {
        YES,
        OVER,
        TOO_MANY
    }

    /// Another client waits for the same transaction, until `until`.
    ///
    /// @param needsAnswers as with the constructor
    synchronized Joined join(Consumer<Outcome> another, boolean needsAnswers, long until) {
        if (listeners == null) {
            return Joined.OVER;
        }
        if (listeners.size() >= LISTENERS_MAX) {
            return Joined.TOO_MANY;
        }
        if (until - deadline > 0) {
            deadline = until;
        }
        if (needsAnswers && !hasAnswers) {
            // Apply may have looked already, and may not have been told.
            hasAnswers = true;
            isExpected = false;
        }
        listeners.add(another);
        return Joined.YES;
    }

    /// Some attempt but the one under way may have reached the log.
    synchronized boolean isDoubtful() {
        return isDoubtful;
    }

    /// What its listener is to hear, taken so that no attempt can begin that contradicts it.
    record End(Consumer<Outcome> listener, ProposalFailure why) {}

    /// Ends it, after `last`: no further attempt is made. One attempt that was certainly refused
    /// says nothing of those before it. Null when it is over already.
    synchronized @Nullable End endAfter(Refused last) {
        return end(isDoubtful ? new Unknown(last.reason()) : last);
    }

    /// Ends it, if its time is over by `now` and it is not.
    synchronized @Nullable End endAtDeadline(long now) {
        if (deadline - now >= 0) {
            return null;
        }
        return end(
                isDoubtful || attempt != 0
                        ? new Unknown(Reason.TIMED_OUT)
                        : new Refused(lastReason, null));
    }

    private @Nullable End end(ProposalFailure why) {
        var listener = takeListener();
        return listener == null ? null : new End(listener, why);
    }
}
