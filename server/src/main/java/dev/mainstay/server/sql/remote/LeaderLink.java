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

/// The way to the SQL of the node that leads, for the sessions of this one. Blocking, any thread
/// but the event loop.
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

    /// Guarded by `this`, like the next.
    private Supplier<Known> known = () -> new Known(null, 0, 0, false);

    private long renewedNanos;

    /// What this node knows at one moment.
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

    /// To be called once, before anything is asked.
    public synchronized void attach(Supplier<Known> knowledge) {
        known = knowledge;
    }

    /// To be called often. Renews the lease, or gives the link up if its term is over. Never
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

    /// A new owner in the lock table of `leader`.
    ///
    /// @param session the owner's process id
    public synchronized LockOwner place(Member leader, int session, Visibility visibility) {
        return new RemoteLockOwner(to(leader), session, known.get().areLocksFenced, visibility);
    }

    /// The sessions that a session waits for; empty if `leader` does not answer.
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
            // Nobody keeps locks now.
        }
        return found;
    }

    /// Has a member reclaim its locks from this node, which leads in `term`; [LostException] if it
    /// does not answer in time.
    public void recover(Member member, long term, long millis) {
        any(member).ask(LinkProtocol.Op.RECOVER, out -> out.int64(term), millis);
    }

    /// Waits until this node shows a revision.
    @FunctionalInterface
    public interface Visibility {
        void await(long revision);
    }

    /// The newest state of `leader`, whose caller closes it; [LostException] if it does not answer.
    public ReadView state(Member leader) {
        return RemoteView.newest(to(leader));
    }

    /// What a transaction of any member has exported, whose caller closes it; null if the member
    /// has nothing of this name, or does not answer in time.
    public @Nullable ReadView exported(Member member, String name, long millis) {
        try {
            return RemoteView.exported(any(member), name, millis);
        } catch (LockOwner.LostException _) {
            return null;
        }
    }

    /// Has `leader` count a sequence; [LostException] if it does not lead, or did not answer.
    public byte[] count(Member leader, byte[] question) {
        return to(leader).ask(LinkProtocol.Op.COUNT, out -> out.raw(question)).raw();
    }

    /// Asks any member how far it is, as [MemberProgress.Local#await]; [LostException] if it does
    /// not answer in time.
    public MemberProgress progress(Member member, long flushed, long applied, long millis) {
        return MemberProgress.decode(
                any(member)
                        .ask(
                                LinkProtocol.Op.REACH,
                                out -> out.int64(flushed).int64(applied),
                                millis)
                        .in());
    }

    /// Asks any member about its sessions; [LostException] if it does not answer in time.
    public byte[] sessions(Member member, byte[] question, long millis) {
        return any(member).ask(LinkProtocol.Op.SESSIONS, out -> out.raw(question), millis).raw();
    }

    /// Not the one of the leader: that is cut when another one leads.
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
            // The caller is late. It must not replace the link to the next leader.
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
