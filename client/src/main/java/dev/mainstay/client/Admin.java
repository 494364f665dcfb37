package dev.mainstay.client;

import dev.mainstay.client.internal.RpcMethods;
import dev.mainstay.client.proto.ChangeMembersRequest;
import dev.mainstay.client.proto.CompactionRequest;
import dev.mainstay.client.proto.DigestRequest;
import dev.mainstay.client.proto.HashKVRequest;
import dev.mainstay.client.proto.MembersRequest;
import dev.mainstay.client.proto.StatusRequest;
import dev.mainstay.client.proto.TransferRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/// Operator calls: membership, leadership, status and compaction. Thread-safe.
///
/// [#digest], [#status] and [#hashKv] describe a single node, by default the one that serves this
/// client's reads. Use [Database#pinned(String)] to ask a particular node.
public final class Admin {

    /// Added to the client's deadline, so that the node's own timeout fires first and gives a
    /// better reason.
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final CallContext calls;

    Admin(CallContext calls) {
        this.calls = calls;
    }

    /// The members of the cluster.
    ///
    /// @param leader the leader's name; empty if there is no leader
    /// @param clusterId identifies the cluster, and never changes
    public record Members(List<Member> members, String leader, long clusterId) {

        public Members {
            members = List.copyOf(members);
        }

        /// Returns the leader, or empty if there is none.
        public Optional<Member> leading() {
            return members.stream()
                    .filter(m -> !leader.isEmpty() && m.name().equals(leader))
                    .findAny();
        }
    }

    /// Checksums of one node's state. Members that have applied the same index have equal
    /// checksums.
    ///
    /// @param index the log index that the node has applied
    /// @param state the checksum of all keys, leases and settings
    /// @param verdicts the checksum of the results of all commands applied so far
    public record Digest(long index, long revision, long state, long verdicts) {}

    /// The result of etcd's `HashKV`.
    ///
    /// @param compactRevision the oldest revision that can still be read
    /// @param hashRevision the revision that was hashed
    public record KvHash(int hash, long compactRevision, long hashRevision) {}

    /// The status of one node, as in etcd's `Status`.
    ///
    /// @param version the version of etcd's API that the node reports
    /// @param leader the leader's member id; 0 if there is no leader
    /// @param dbBytes the size of the data on disk
    /// @param dbBytesInUse the part of `dbBytes` that is live data
    public record NodeStatus(
            String version,
            long memberId,
            long leader,
            long term,
            long logIndex,
            long appliedIndex,
            long revision,
            long dbBytes,
            long dbBytesInUse,
            List<String> errors) {

        public NodeStatus {
            errors = List.copyOf(errors);
        }
    }

    public Members members() throws InterruptedException {
        return CallFuture.await(membersAsync());
    }

    public CompletionStage<Members> membersAsync() {
        return calls.ask(
                RpcMethods.MEMBERS,
                MembersRequest.getDefaultInstance(),
                answer ->
                        new Members(
                                Member.of(answer.getMembersList()),
                                answer.getLeader(),
                                answer.getClusterId()));
    }

    /// Transfers leadership to the member named `target`, and returns the new leader's name.
    public String transferLeadership(String target) throws InterruptedException {
        return CallFuture.await(transferLeadershipAsync(target));
    }

    /// Transfers leadership to any other voter, and returns the new leader's name.
    public String transferLeadership() throws InterruptedException {
        return CallFuture.await(transferLeadershipAsync(""));
    }

    /// The asynchronous form of [#transferLeadership(String)].
    ///
    /// @param target a member's name, or empty for any other voter
    public CompletionStage<String> transferLeadershipAsync(String target) {
        var request =
                TransferRequest.newBuilder()
                        .setTarget(target)
                        .setTimeoutMillis(calls.timeout().toMillis())
                        .build();
        return calls.ask(
                RpcMethods.TRANSFER,
                request,
                calls.deadline() + GRACE_NANOS,
                answer -> answer.getLeader());
    }

    /// Waits until the node has applied log index `atLeast`, and returns the digest of its state.
    /// Pass 0 for the current state.
    public Digest digest(long atLeast) throws InterruptedException {
        return CallFuture.await(digestAsync(atLeast, false));
    }

    /// Like [#digest(long)], and can verify the digest against the stored data.
    ///
    /// @param recompute whether to recompute the digest from the stored data
    /// @throws DataLossException if the recomputed digest differs
    public Digest digest(long atLeast, boolean recompute) throws InterruptedException {
        return CallFuture.await(digestAsync(atLeast, recompute));
    }

    public CompletionStage<Digest> digestAsync(long atLeast, boolean recompute) {
        var request =
                DigestRequest.newBuilder().setAtLeast(atLeast).setRecompute(recompute).build();
        return calls.ask(
                RpcMethods.DIGEST,
                request,
                answer ->
                        new Digest(
                                answer.getIndex(),
                                answer.getRevision(),
                                answer.getState(),
                                answer.getVerdicts()));
    }

    /// Removes a member, and returns the remaining members. To add a member, start its node with
    /// `--join`.
    ///
    /// @param name the member's name, as in [#members]
    /// @throws RefusedException if another membership change is in progress, or too few other
    ///   members respond
    public List<Member> removeMember(String name) throws InterruptedException {
        return CallFuture.await(removeMemberAsync(name));
    }

    public CompletionStage<List<Member>> removeMemberAsync(String name) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("no name");
        }
        var request = ChangeMembersRequest.newBuilder().setRemove(name);
        return calls.ask(
                RpcMethods.CHANGE_MEMBERS,
                request.build(),
                answer -> Member.of(answer.getMembersList()));
    }

    public NodeStatus status() throws InterruptedException {
        return CallFuture.await(statusAsync());
    }

    public CompletionStage<NodeStatus> statusAsync() {
        return calls.ask(
                RpcMethods.STATUS,
                StatusRequest.getDefaultInstance(),
                answer ->
                        new NodeStatus(
                                answer.getVersion(),
                                answer.getHeader().getMemberId(),
                                answer.getLeader(),
                                answer.getRaftTerm(),
                                answer.getRaftIndex(),
                                answer.getRaftAppliedIndex(),
                                answer.getHeader().getRevision(),
                                answer.getDbSize(),
                                answer.getDbSizeInUse(),
                                answer.getErrorsList()));
    }

    /// Returns etcd's hash of all keys at `revision`, or at the newest revision for 0. All members
    /// return the same hash for a revision.
    public KvHash hashKv(long revision) throws InterruptedException {
        return CallFuture.await(hashKvAsync(revision));
    }

    public CompletionStage<KvHash> hashKvAsync(long revision) {
        return calls.ask(
                RpcMethods.HASH_KV,
                HashKVRequest.newBuilder().setRevision(revision).build(),
                answer ->
                        new KvHash(
                                answer.getHash(),
                                answer.getCompactRevision(),
                                answer.getHashRevision()));
    }

    /// Discards the history before `revision`, which can then no longer be read or watched.
    ///
    /// @throws CompactedException if that revision is already compacted
    /// @throws FutureRevisionException if that revision does not exist yet
    public void compact(long revision) throws InterruptedException {
        var unused = CallFuture.await(compactAsync(revision));
    }

    /// The asynchronous form of [#compact]. The stage yields the newest revision.
    public CompletionStage<Long> compactAsync(long revision) {
        return calls.startOnce(
                RpcMethods.COMPACT,
                CompactionRequest.newBuilder().setRevision(revision).build(),
                CompactedException.class,
                answer -> answer.getHeader().getRevision());
    }
}
