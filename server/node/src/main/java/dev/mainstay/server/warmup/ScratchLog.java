package dev.mainstay.server.warmup;

import dev.mainstay.consensus.EntryClock;
import dev.mainstay.consensus.EntryCodec;
import dev.mainstay.consensus.EntrySource;
import dev.mainstay.consensus.Footprint;
import dev.mainstay.consensus.GroupCommit;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.ProposalFailure;
import dev.mainstay.consensus.ReadIndex;
import dev.mainstay.consensus.ReplicatedLog;
import dev.mainstay.consensus.Role;
import dev.mainstay.consensus.StateMachine;
import dev.mainstay.support.BackgroundBudget;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The log of a [ScratchNode]: a group of one member that always leads. It applies each entry at
/// once, on the proposer's thread, and keeps none. Thread-safe.
final class ScratchLog implements ReplicatedLog, GroupCommit.Appender {

    static final long TERM = 1;
    static final MemberId SELF = new MemberId("warmup", 1);

    private static final Membership MEMBERS =
            new Membership(List.of(new Member(SELF, "", "", "", "")), List.of());

    private final StateMachine machine;
    private final Consumer<Throwable> failed;
    private final GroupCommit proposals;

    /// The newest entry. Volatile: written by the proposer's thread.
    private volatile LogIndex last = new LogIndex(0);

    /// @param failed hears of an entry that could not be applied, which must not end the process
    ScratchLog(StateMachine machine, EntryClock clock, Consumer<Throwable> failed) {
        this.machine = machine;
        this.failed = failed;
        machine.advancedTo(new LogPosition(TERM, last));
        proposals = new GroupCommit("warmup-proposer", this, clock);
        proposals.start();
    }

    @Override
    public void append(byte[] entry, GroupCommit.EntryCallback callback) {
        var at = new LogPosition(TERM, new LogIndex(last.value() + 1));
        BackgroundBudget.ignoreThread();
        callback.placed();
        callback.committed();
        try {
            // Set first: a client may read as soon as the entry is applied.
            last = at.index();
            machine.apply(EntryCodec.decode(at, ByteBuffer.wrap(entry).asReadOnlyBuffer()));
            callback.applied();
        } catch (RuntimeException | Error e) {
            failed.accept(e);
            proposals.stopAccepting();
            callback.lost(new ProposalFailure.Unknown(ProposalFailure.Reason.SHUTTING_DOWN));
        }
    }

    @Override
    public ProposalFailure.@Nullable Refused refusal(Footprint footprint) {
        return null;
    }

    @Override
    public long term() {
        return TERM;
    }

    @Override
    public void propose(byte[] command, Footprint footprint, Consumer<ProposalFailure> lost) {
        proposals.propose(command, footprint, lost);
    }

    @Override
    public void proposeEarly(
            byte[] command, Footprint footprint, Runnable placed, Consumer<ProposalFailure> lost) {
        proposals.proposeEarly(command, footprint, placed, lost);
    }

    @Override
    public void proposeIn(
            long term, byte[] command, Footprint footprint, Consumer<ProposalFailure> lost) {
        proposals.proposeIn(term, command, footprint, lost);
    }

    @Override
    public void readIndex(Consumer<ReadIndex> done) {
        done.accept(new ReadIndex.Reach(last));
    }

    @Override
    public LogIndex leasedIndex() {
        return last;
    }

    @Override
    public boolean holdsReadLease() {
        return true;
    }

    @Override
    public EntrySource entries() {
        return (_, _) -> List.of();
    }

    @Override
    public MemberStatus status() {
        var at = last;
        return new MemberStatus(SELF, Role.LEADER, TERM, true, SELF, at, at, at);
    }

    @Override
    public long leadingTerm() {
        return TERM;
    }

    @Override
    public long termBefore(long term) {
        return 0;
    }

    @Override
    public Membership membership() {
        return MEMBERS;
    }

    @Override
    public void transferLeadership(@Nullable MemberId target, Duration timeout)
            throws LogOperationException {
        throw alone();
    }

    @Override
    public void changeMembers(@Nullable Member add, @Nullable MemberId remove, Duration timeout)
            throws LogOperationException {
        throw alone();
    }

    @Override
    public void changeReplicas(@Nullable Member add, @Nullable MemberId promote, Duration timeout)
            throws LogOperationException {
        throw alone();
    }

    private static LogOperationException alone() {
        return new LogOperationException(
                LogOperationException.Kind.FAILED, "the warm-up's group has no other members");
    }

    @Override
    public void close() {
        proposals.close();
    }
}
