package dev.mainstay.server.sql.remote;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.txn.lock.LockLease;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.lock.LockOwner.LostException;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.support.Deadline;
import io.grpc.Channel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends the requests of this node's SQL sessions to other nodes: for locks, sequence values and
/// views to the leader, and for progress and sessions to any member. Blocking; any thread but the
/// event loop.
public final class LeaderLink implements AutoCloseable {

    private static final long BLOCKERS_MILLIS = 1_000;
    private static final long READ_INDEX_MILLIS = 1_000;

    private final LongAdder requests = new LongAdder();
    private final LagRefusal refusal = new LagRefusal();
    private final long group;
    private final Function<Member, Channel> channels;
    private final Executor eventLoop;

    /// Guarded by `this`.
    private @Nullable LinkStream stream;

    /// Guarded by `this`.
    private final Map<MemberId, LinkStream> others = new HashMap<>();

    /// Guarded by `this`, like the next field.
    private Supplier<NodeStatus> status = () -> new NodeStatus("", null, 0, 0, false, false);

    private Deadline nextRenewal = Deadline.now();

    /// This node's view of the cluster at one moment.
    ///
    /// @param leader null while none is known
    /// @param revision the newest that this node has applied
    /// @param hearsLeader whether Raft has lately heard from the leader
    /// @param isSlow whether this node is clearly slower than a majority
    public record NodeStatus(
            String name,
            @Nullable MemberId leader,
            long term,
            long revision,
            boolean hearsLeader,
            boolean isSlow) {}

    public LeaderLink(long group, Function<Member, Channel> channels, Executor eventLoop) {
        this.group = group;
        this.channels = channels;
        this.eventLoop = eventLoop;
    }

    /// Sets the source of the node's status. Called once, before the first request.
    public synchronized void attach(Supplier<NodeStatus> source) {
        status = source;
    }

    /// Renews the lock lease, or retires the stream if its term is over. Called often; never
    /// blocks.
    public synchronized void followLeader() {
        var current = stream;
        var now = status.get();
        if (now.isSlow) {
            refusal.prolong();
        }
        if (current == null || current.isBroken()) {
            return;
        }
        if (now.term != current.term()) {
            current.retire();
            return;
        }
        current.keepConnected();
        if (nextRenewal.hasPassed()) {
            nextRenewal = Deadline.in(LockLease.RENEWAL);
            current.lease().beginInterval(now);
            current.cache.giveBackIdle();
        }
    }

    /// Creates an owner in the lock table of `leader`.
    ///
    /// @param session the owner's process id
    public synchronized LockOwner newLockOwner(Member leader, int session, LocalStore store) {
        return new RemoteLockOwner(streamToLeader(leader), session, status.get(), store, refusal);
    }

    /// Asks the leader for an index that covers every commit acknowledged so far. Returns -1 if it
    /// gives none in time.
    public long readIndex(Member leader) {
        try {
            var answer = streamToLeader(leader).callAsync(LinkProtocol.Op.READ_INDEX, _ -> {}, 0);
            var response = LinkStream.await(answer, READ_INDEX_MILLIS);
            return response == null ? -1 : response.in().int64();
        } catch (LostException _) {
            return -1;
        }
    }

    /// Returns how many requests for locks, sequence values and read indexes this node has sent to
    /// a leader.
    public long requests() {
        return requests.sum();
    }

    /// Returns the sessions that a session waits for; empty if `leader` does not answer.
    public List<Integer> blockers(Member leader, int session) {
        var found = new ArrayList<Integer>();
        try {
            var in =
                    streamToLeader(leader)
                            .call(
                                    LinkProtocol.Op.BLOCKERS,
                                    out -> out.int64(session),
                                    BLOCKERS_MILLIS)
                            .in();
            for (long left = in.varint(); left > 0; left--) {
                found.add((int) in.int64());
            }
        } catch (LockOwner.LostException | SqlException _) {
            // Without a leader there is no lock table.
        }
        return found;
    }

    /// Returns a new leader's requests to a member, each with this timeout.
    public RecoveryRequests recovery(Member member, long millis) {
        return new RecoveryRequests(streamToMember(member), millis);
    }

    /// What a lock owner needs of its own node.
    public interface LocalStore {
        /// Waits until this node has applied a revision.
        void awaitRevision(long revision);

        /// Waits until this node has applied an entry of the log.
        void awaitIndex(long index);

        /// Waits until this node has applied every commit that was acknowledged before.
        void catchUp();

        /// Returns a new transaction id, or 0 if the node cannot make one yet.
        long tryNewId();

        /// Returns whether this node has applied a successful commit with this id.
        boolean hasCommitted(TxnId id);
    }

    /// Opens a view of the newest state of `leader`, which the caller closes. Throws
    /// [LostException] if the leader does not answer.
    public ReadView openView(Member leader) {
        return RemoteView.newest(streamToLeader(leader));
    }

    /// Opens a snapshot that a transaction on `member` has exported, which the caller closes.
    /// Returns null if the member has none of this name, or does not answer in time.
    public @Nullable ReadView exported(Member member, String name, long millis) {
        try {
            return RemoteView.exported(streamToMember(member), name, millis);
        } catch (LockOwner.LostException _) {
            return null;
        }
    }

    /// Sends a sequence request to `leader`. Throws [LostException] if it no longer leads, or does
    /// not answer.
    public byte[] callSequence(Member leader, byte[] request) {
        return streamToLeader(leader).call(LinkProtocol.Op.SEQUENCE, out -> out.raw(request)).raw();
    }

    /// Asks any member for its progress, see [MemberProgress.Local#await]. Throws [LostException]
    /// if it does not answer in time.
    public MemberProgress progress(Member member, long flushed, long applied, long millis) {
        return MemberProgress.decode(
                streamToMember(member)
                        .call(
                                LinkProtocol.Op.PROGRESS,
                                out -> out.int64(flushed).int64(applied),
                                millis)
                        .in());
    }

    /// Sends an encoded `MemberRequest`. Throws [LostException] if the member does not answer in
    /// time.
    public byte[] sessions(Member member, byte[] request, long millis) {
        return streamToMember(member)
                .call(LinkProtocol.Op.SESSIONS, out -> out.raw(request), millis)
                .raw();
    }

    /// Returns a stream to any member. It is separate from the leader's stream, which is closed
    /// when the leader changes.
    private synchronized LinkStream streamToMember(Member member) {
        var current = others.get(member.id());
        if (current != null && !current.isBroken() && current.isTo(member)) {
            return current;
        }
        var next = new LinkStream(member, 0, channels.apply(member), eventLoop, () -> {});
        next.open(group);
        others.put(member.id(), next);
        return next;
    }

    private synchronized LinkStream streamToLeader(Member leader) {
        var now = status.get();
        if (!leader.id().equals(now.leader)) {
            // The caller's leader is out of date, and must not replace the stream to the new one.
            throw new LockOwner.LostException();
        }
        var current = stream;
        if (current != null && !current.isBroken()) {
            if (current.isTo(leader) && current.term() == now.term) {
                return current;
            }
            current.retire();
        }
        var next =
                new LinkStream(
                        leader, now.term, channels.apply(leader), eventLoop, requests::increment);
        next.openWithLease(group, now, refusal::begin);
        stream = next;
        return next;
    }

    @Override
    public synchronized void close() {
        if (stream != null) {
            stream.close();
        }
        others.values().forEach(LinkStream::close);
    }
}
