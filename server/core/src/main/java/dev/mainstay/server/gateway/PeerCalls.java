package dev.mainstay.server.gateway;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The gateway's requests to other members. Implemented in `server.peer`.
public interface PeerCalls {

    /// Forwards a pending command to `leader`; never blocks. If the attempt fails,
    /// [PendingCommand#attemptFailed] is called with `attempt`.
    void forward(Member leader, PendingCommand call, int attempt);

    /// Asks `members`, at least one, to prefetch the ranges that `command` will scan, see
    /// [ReadAhead]. Runs `done` on any thread when they have, or after `atMost`.
    void readAhead(List<Member> members, Command command, Duration atMost, Runnable done);

    /// Sets the current leader. Commands that were forwarded to another member fail with an unknown
    /// outcome. With null, for no known leader, forwarded commands go on waiting.
    void setLeader(@Nullable Member leader);

    /// Reads or renews a lease on the leader. `done` is called once, on any thread.
    void lease(
            Member leader,
            long lease,
            boolean renews,
            Deadline deadline,
            Consumer<Leases.Answer> done);

    void transfer(Member leader, @Nullable MemberId target, Duration timeout)
            throws LogOperationException, InterruptedException;

    void change(Member leader, @Nullable Member add, @Nullable MemberId remove, Duration timeout)
            throws LogOperationException, InterruptedException;

    /// Returns a member's own report; empty if it does not answer in time. Blocking.
    Optional<Report> report(Member member, Duration timeout) throws InterruptedException;

    record Report(
            String role,
            long term,
            long applied,
            long committed,
            String version,
            boolean isDiskFull) {}
}
