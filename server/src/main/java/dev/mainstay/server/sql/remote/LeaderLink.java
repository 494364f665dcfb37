package dev.mainstay.server.sql.remote;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.statemachine.mvcc.ReadView;
import io.grpc.Channel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends the requests of this node's SQL sessions to other nodes: for locks, sequence values and
/// views to the leader, and for progress and sessions to any member. Blocking; any thread but the
/// event loop.
public final class LeaderLink implements AutoCloseable {

    private static final long RENEWAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long BLOCKERS_MILLIS = 1_000;

    private final long group;
    private final Function<Member, Channel> channels;
    private final Executor eventLoop;

    /// Guarded by `this`.
    private @Nullable LinkStream stream;

    /// Guarded by `this`.
    private final Map<MemberId, LinkStream> others = new HashMap<>();

    /// Guarded by `this`, like the next field.
    private Supplier<Known> known = () -> new Known(null, 0, 0, false);

    private long renewedNanos;

    /// This node's view of the cluster at one moment.
    ///
    /// @param leader null while none is known
    /// @param revision the newest that this node has applied
    /// @param areLocksFenced whether the cluster allows `Feature.FENCED_LOCKS`
    public record Known(
            @Nullable MemberId leader, long term, long revision, boolean areLocksFenced) {}

    public LeaderLink(long group, Function<Member, Channel> channels, Executor eventLoop) {
        this.group = group;
        this.channels = channels;
        this.eventLoop = eventLoop;
    }

    /// Sets the source of the node's status. Called once, before the first request.
    public synchronized void attach(Supplier<Known> knowledge) {
        known = knowledge;
    }

    /// Renews the lock lease, or retires the stream if its term is over. Called often; never
    /// blocks.
    public synchronized void followLeader() {
        var present = stream;
        if (present == null || present.isBroken()) {
            return;
        }
        var now = known.get();
        if (now.term != present.term()) {
            present.retire();
        } else if (now.areLocksFenced && System.nanoTime() - renewedNanos > RENEWAL_NANOS) {
            renewedNanos = System.nanoTime();
            present.renewLease(now.revision, false);
        }
    }

    /// Creates an owner in the lock table of `leader`.
    ///
    /// @param session the owner's process id
    public synchronized LockOwner place(Member leader, int session, Visibility visibility) {
        return new RemoteLockOwner(to(leader), session, known.get().areLocksFenced, visibility);
    }

    /// Returns the sessions that a session waits for; empty if `leader` does not answer.
    public List<Integer> blockers(Member leader, int session) {
        var found = new ArrayList<Integer>();
        try {
            var in =
                    to(leader)
                            .ask(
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

    /// Asks a member to reclaim its locks from this node, which leads in `term`. Throws
    /// [LostException] if the member does not answer in time.
    public void recover(Member member, long term, long millis) {
        any(member).ask(LinkProtocol.Op.RECOVER, out -> out.int64(term), millis);
    }

    /// Waits until this node has applied a revision.
    @FunctionalInterface
    public interface Visibility {
        void await(long revision);
    }

    /// Opens a view of the newest state of `leader`, which the caller closes. Throws
    /// [LostException] if the leader does not answer.
    public ReadView state(Member leader) {
        return RemoteView.newest(to(leader));
    }

    /// Opens a snapshot that a transaction on `member` has exported, which the caller closes.
    /// Returns null if the member has none of this name, or does not answer in time.
    public @Nullable ReadView exported(Member member, String name, long millis) {
        try {
            return RemoteView.exported(any(member), name, millis);
        } catch (LockOwner.LostException _) {
            return null;
        }
    }

    /// Sends a sequence request to `leader`. Throws [LostException] if it no longer leads, or does
    /// not answer.
    public byte[] count(Member leader, byte[] question) {
        return to(leader).ask(LinkProtocol.Op.COUNT, out -> out.raw(question)).raw();
    }

    /// Asks any member for its progress, see [MemberProgress.Local#await]. Throws [LostException]
    /// if it does not answer in time.
    public MemberProgress progress(Member member, long flushed, long applied, long millis) {
        return MemberProgress.decode(
                any(member)
                        .ask(
                                LinkProtocol.Op.REACH,
                                out -> out.int64(flushed).int64(applied),
                                millis)
                        .in());
    }

    /// Asks any member about its sessions. Throws [LostException] if it does not answer in time.
    public byte[] sessions(Member member, byte[] question, long millis) {
        return any(member).ask(LinkProtocol.Op.SESSIONS, out -> out.raw(question), millis).raw();
    }

    /// Returns a stream to any member. It is separate from the leader's stream, which is closed
    /// when the leader changes.
    private synchronized LinkStream any(Member member) {
        var present = others.get(member.id());
        if (present != null && !present.isBroken() && present.isTo(member)) {
            return present;
        }
        var next = new LinkStream(group, member, 0, eventLoop);
        next.open(channels.apply(member));
        others.put(member.id(), next);
        return next;
    }

    private synchronized LinkStream to(Member leader) {
        var now = known.get();
        if (!leader.id().equals(now.leader)) {
            // The caller's leader is out of date, and must not replace the stream to the new one.
            throw new LockOwner.LostException();
        }
        var present = stream;
        if (present != null && !present.isBroken()) {
            if (present.isTo(leader) && present.term() == now.term) {
                return present;
            }
            present.retire();
        }
        var next = new LinkStream(group, leader, now.term, eventLoop);
        next.open(channels.apply(leader));
        if (now.areLocksFenced) {
            next.renewLease(now.revision, true);
        }
        stream = next;
        return next;
    }

    @Override
    public synchronized void close() {
        if (stream != null) {
            stream.cut();
        }
        others.values().forEach(LinkStream::cut);
    }
}
