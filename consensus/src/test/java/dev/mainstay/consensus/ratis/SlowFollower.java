package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.lease.LeaseOffer;
import dev.mainstay.consensus.lease.ReadLeaseClock;
import dev.mainstay.consensus.lease.ReadLeases;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.util.ProtoUtils;

/// One of three members, alone, with an empty log that writes nothing to disk until told. The test
/// plays the two others.
final class SlowFollower implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final MainstayRpc.Hooks NO_HOOKS =
            new MainstayRpc.Hooks() {
                private final ReadLeases leases =
                        new ReadLeases(
                                new ThisMember(new MemberId("slow", 1), () -> null),
                                ReadLeaseClock.ofSystem(),
                                false);

                @Override
                public ReadLeases leases() {
                    return leases;
                }

                @Override
                public void makeRoom() {}

                @Override
                public void voted() {}

                @Override
                public void committed(long index) {}

                @Override
                public void appending(FollowerInfo follower) {}

                @Override
                public void replicating(FollowerInfo follower) {}

                @Override
                public void leaderDied(MemberId leader) {}

                @Override
                public void offered(LeadershipOffer offer) {}

                @Override
                public boolean isCommitAwaited() {
                    return false;
                }

                @Override
                public boolean isFetchFailing() {
                    return false;
                }
            };

    private final StuckDisk disk = new StuckDisk();
    private final LocalGroup group;
    private RatisServer running;

    SlowFollower(Path root) throws Exception {
        this(root, PATIENCE);
    }

    /// @param electionTimeout the time after which the member campaigns
    SlowFollower(Path root, Duration electionTimeout) throws Exception {
        this(root, electionTimeout, false);
    }

    /// @param queuesAppends whether Ratis queues a request behind earlier ones, which is its
    ///   default
    SlowFollower(Path root, boolean queuesAppends) throws Exception {
        this(root, PATIENCE, queuesAppends);
    }

    private SlowFollower(Path root, Duration electionTimeout, boolean queuesAppends)
            throws Exception {
        group =
                new LocalGroup(
                        root,
                        3,
                        options -> {
                            options.properties.put(
                                    "raft.server.log.append-entries.compose.enabled",
                                    "" + queuesAppends);
                            return options.electionTimeout(electionTimeout);
                        });
        running =
                disk.under(
                        1,
                        () -> {
                            group.node(0).start();
                            return Objects.requireNonNull(group.node(0).log().current());
                        });
    }

    void diskIsReady() {
        disk.ready();
    }

    /// Returns the member's request handler, with our guards or as Ratis alone has it.
    PeerRequests asked(boolean isGuarded) {
        return isGuarded
                ? new GroupGuards(running.server(), NO_HOOKS)
                : PeerRequests.toRatis(running.server());
    }

    /// Returns the object whose monitor stops the apply thread.
    Object applyLock() {
        return group.node(0).machine();
    }

    boolean hasEntry(long index) {
        return running.division().getRaftLog().getTermIndex(index) != null;
    }

    long committed() {
        return running.division().getRaftLog().getLastCommittedIndex();
    }

    long termAt(long index) {
        return running.division().getRaftLog().getTermIndex(index).getTerm();
    }

    /// An entry from the leader of `term`; all before it are of the same term.
    AppendEntriesRequestProto entry(int leader, long term, long index) {
        var request =
                AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(from(leader))
                        .setLeaderTerm(term)
                        .setLeaderCommit(-1)
                        .addEntries(
                                LogEntryProto.newBuilder()
                                        .setTerm(term)
                                        .setIndex(index)
                                        .setMetadataEntry(MetadataProto.getDefaultInstance()));
        if (index > 0) {
            request.setPreviousLog(at(term, index - 1));
        }
        return LeaseFields.with(request.build(), LeaseOffer.NONE);
    }

    /// Like [#entry], for an entry that holds a configuration.
    AppendEntriesRequestProto configuration(
            int leader, long term, long index, RaftConfigurationProto members) {
        var request = entry(leader, term, index).toBuilder();
        request.getEntriesBuilder(0).setConfigurationEntry(members);
        return request.build();
    }

    List<RaftPeerProto> peers(int... members) {
        return IntStream.of(members)
                .mapToObj(at -> RatisTypes.peer(group.node(at).member()).getRaftPeerProto())
                .toList();
    }

    RaftPeerRole role() {
        return running.division().getInfo().getCurrentRole();
    }

    boolean isReady() {
        return running.division().getInfo().isLeaderReady();
    }

    Membership membership() {
        return running.membership();
    }

    /// Starts a real member in place of one that the test has played so far.
    void startOther(int member) throws Exception {
        group.node(member).start();
    }

    void restart() throws Exception {
        group.node(0).stop();
        group.node(0).start();
        running = Objects.requireNonNull(group.node(0).log().current());
    }

    /// Asks for a vote in `term`, with the last entry of the candidate's log.
    RequestVoteRequestProto vote(int candidate, long term, long lastTerm, long lastIndex) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(from(candidate))
                .setCandidateTerm(term)
                .setCandidateLastEntry(at(lastTerm, lastIndex))
                .build();
    }

    /// The leader's log begins only after entry 9.
    InstallSnapshotRequestProto install(int leader, long term) {
        return InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(from(leader))
                .setLeaderTerm(term)
                .setNotification(
                        NotificationProto.newBuilder().setFirstAvailableTermIndex(at(term, 10)))
                .build();
    }

    private static TermIndexProto at(long term, long index) {
        return TermIndexProto.newBuilder().setTerm(term).setIndex(index).build();
    }

    private RaftRpcRequestProto from(int member) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(RatisTypes.peerId(group.node(member).id()).toByteString())
                .setReplyId(running.peerId.toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(running.groupId))
                .build();
    }

    @Override
    public void close() throws IOException {
        disk.ready();
        group.close();
    }
}
