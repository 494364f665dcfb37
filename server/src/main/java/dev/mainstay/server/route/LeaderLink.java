package dev.mainstay.server.route;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.sql.txn.Holder;
import dev.mainstay.statemachine.mvcc.ReadView;
import io.grpc.Channel;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The way to the SQL of the node that leads, for the sessions of this one. Blocking, any thread
/// but the event loop.
public final class LeaderLink implements AutoCloseable {

    private final long group;
    private final Function<Member, Channel> channels;
    private final Executor eventLoop;

    /// Guarded by `this`.
    private @Nullable LinkStream stream;

    /// Guarded by `this`.
    private final Map<MemberId, LinkStream> others = new HashMap<>();

    public LeaderLink(long group, Function<Member, Channel> channels, Executor eventLoop) {
        this.group = group;
        this.channels = channels;
        this.eventLoop = eventLoop;
    }

    /// A place for a transaction in the locks of `leader`.
    ///
    /// @param visibility waits until this node shows a revision
    /// @param isDeposed whether yet another node leads by now
    public Holder place(Member leader, Visibility visibility, BooleanSupplier isDeposed) {
        return new RemotePlace(to(leader), visibility, isDeposed);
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
        } catch (Holder.LostException _) {
            return null;
        }
    }

    /// Has `leader` count a sequence; [LostException] if it does not lead, or did not answer.
    public byte[] count(Member leader, byte[] question) {
        return to(leader).ask(Wire.Op.COUNT, out -> out.raw(question)).raw();
    }

    /// Asks any member how far it is, as [Progress.Local#await]; [LostException] if it does not
    /// answer in time.
    public Progress progress(Member member, long flushed, long applied, long millis) {
        return Progress.decode(
                any(member)
                        .ask(Wire.Op.REACH, out -> out.int64(flushed).int64(applied), millis)
                        .in());
    }

    /// Asks any member about its sessions; [LostException] if it does not answer in time.
    public byte[] sessions(Member member, byte[] question, long millis) {
        return any(member).ask(Wire.Op.SESSIONS, out -> out.raw(question), millis).raw();
    }

    /// Not the one of the leader: that is cut when another one leads.
    private synchronized LinkStream any(Member member) {
        var present = others.get(member.id());
        if (present != null && !present.isBroken() && present.isTo(member)) {
            return present;
        }
        var next = new LinkStream(group, member, eventLoop);
        next.open(channels.apply(member));
        others.put(member.id(), next);
        return next;
    }

    private synchronized LinkStream to(Member leader) {
        var present = stream;
        if (present != null && !present.isBroken() && present.isTo(leader)) {
            return present;
        }
        if (present != null) {
            present.cut();
        }
        var next = new LinkStream(group, leader, eventLoop);
        next.open(channels.apply(leader));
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
