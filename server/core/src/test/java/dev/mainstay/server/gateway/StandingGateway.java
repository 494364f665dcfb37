package dev.mainstay.server.gateway;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.Role;
import dev.mainstay.server.admin.RoleNames;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.feed.Feed;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A fake gateway that keeps the role that a test or a fake node gives it.
public final class StandingGateway implements Gateway, Members {

    private final List<Member> voters;
    private volatile MemberStatus status;
    private volatile boolean isCutOff;
    private volatile boolean isDeviant;
    private volatile boolean isStarting;
    private final Position position = new Position(9, 1, 5, 1_000, 0);

    /// Volatile: set by tests.
    private volatile Function<Command, Outcome> writes =
            _ -> {
                throw new UnsupportedOperationException();
            };

    public StandingGateway(List<Member> voters, MemberId self) {
        this.voters = List.copyOf(voters);
        this.status = standing(self, Role.FOLLOWER, false, null, 9);
    }

    /// @param committed log index; the store stays at 9, so more than 9 is a lag
    public void become(Role role, boolean isReady, @Nullable MemberId leader, long committed) {
        status = standing(status.self(), role, isReady, leader, committed);
    }

    private static MemberStatus standing(
            MemberId self, Role role, boolean isReady, @Nullable MemberId leader, long committed) {
        var last = new LogIndex(committed);
        return new MemberStatus(self, role, 3, isReady, leader, last, new LogIndex(9), last);
    }

    @Override
    public MemberStatus status() {
        return status;
    }

    @Override
    public Membership membership() {
        return new Membership(voters, List.of());
    }

    @Override
    public Store store() {
        return new FixedStore(position);
    }

    @Override
    public long clusterId() {
        return 0xabc;
    }

    @Override
    public long stalenessMillis() {
        return 7;
    }

    public void setStarting(boolean isStarting) {
        this.isStarting = isStarting;
    }

    @Override
    public boolean isStarting() {
        return isStarting;
    }

    @Override
    public boolean isDiverged() {
        return isDeviant;
    }

    @Override
    public void setDiverged(boolean isDeviant) {
        this.isDeviant = isDeviant;
    }

    @Override
    public boolean isDiskFull() {
        return false;
    }

    @Override
    public Members members() {
        return this;
    }

    @Override
    public List<MemberReport> collectReports(Duration timeout) {
        var reports = new ArrayList<MemberReport>();
        for (var voter : voters) {
            boolean isSelf = voter.id().equals(status.self());
            var role = isSelf ? RoleNames.of(status.role()) : "down";
            reports.add(new MemberReport(voter, role, 3, 9, 0, "1", false));
        }
        return reports;
    }

    @Override
    public List<MemberView> list() {
        throw notAsked();
    }

    @Override
    public void transferLeadership(@Nullable MemberId target, Duration timeout) {
        throw notAsked();
    }

    @Override
    public void change(@Nullable Member add, @Nullable MemberId remove, Duration timeout) {
        throw notAsked();
    }

    @Override
    public MemberView announce(List<String> peerUrls, boolean isReplica) {
        throw notAsked();
    }

    @Override
    public void promote(long number, Duration timeout) {
        throw notAsked();
    }

    @Override
    public void remove(long number, Duration timeout) {
        throw notAsked();
    }

    @Override
    public void publish(Member own) {
        throw notAsked();
    }

    @Override
    public void update(long number, List<String> peerUrls) {
        throw notAsked();
    }

    @Override
    public TxnId newId() {
        throw notAsked();
    }

    @Override
    public long since() {
        return 1;
    }

    @Override
    public void write(Command command, Deadline deadline, Consumer<Outcome> done) {
        done.accept(writes.apply(command));
    }

    /// Sets the outcome of each later write.
    public void answerWrites(Function<Command, Outcome> answers) {
        writes = answers;
    }

    /// Simulates that the others have elected another leader, without this node's knowledge.
    public void cutOff() {
        isCutOff = true;
    }

    @Override
    public void whenStrict(Deadline deadline, Consumer<Readiness> ready) {
        ready.accept(isCutOff ? new Readiness.NoLeader("cut off") : Readiness.READY);
    }

    @Override
    public void whenAtRevision(long revision, Deadline deadline, Consumer<Readiness> ready) {
        throw notAsked();
    }

    @Override
    public Feed feed() {
        throw notAsked();
    }

    @Override
    public void whenFresh(long millis, Deadline deadline, Consumer<Readiness> ready) {
        throw notAsked();
    }

    @Override
    public Leases leases() {
        throw notAsked();
    }

    @Override
    public Executor eventLoop() {
        throw notAsked();
    }

    @Override
    public Executor storageThreads() {
        throw notAsked();
    }

    private static AssertionError notAsked() {
        return new AssertionError("health checks only look");
    }
}
