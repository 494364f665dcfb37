package dev.mainstay.server.gateway;

import dev.mainstay.server.group.SettingCache;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.apply.Fence;
import dev.mainstay.statemachine.command.Command.Fork;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Knows whether this cluster is fenced, which means that another site has taken over or is about
/// to. [Fence] enforces the fence in the state. This class lets a node refuse writes before they
/// reach the log, and strict reads, which would miss the other site's writes. Thread-safe.
public final class WriteFence {

    /// The value of the fence's setting.
    ///
    /// @param id a random number; 0 if there is no fence
    /// @param target for a switchover, the gRPC address of a node of the standby that takes over;
    ///   empty if the cluster found that a standby had been promoted
    public record Value(long id, String target) {

        public static final Value NONE = new Value(0, "");

        /// Returns a new fence.
        public static Value to(String target) {
            return new Value(new SecureRandom().nextLong() | 1, target);
        }

        public static Value of(ReadView view) {
            var words = SettingCache.text(view, Fence.SETTING).split(" ", -1);
            return words.length < 2 ? NONE : new Value(Long.parseLong(words[0]), words[1]);
        }

        public byte[] bytes() {
            return (id + " " + target).getBytes(StandardCharsets.UTF_8);
        }
    }

    private final SettingCache<Value> stored;

    /// Volatile: written by the thread that prepares a switchover.
    private volatile boolean isClosing;

    /// Volatile: written by the thread that watches the other sites.
    private volatile boolean isSuperseded;

    WriteFence(Supplier<Store> store) {
        stored = new SettingCache<>(store, Value::of);
    }

    public Value stored() {
        return stored.get();
    }

    /// Makes this node refuse new writes while the fence is on its way through the log.
    public void setClosing(boolean isClosing) {
        this.isClosing = isClosing;
    }

    /// Makes this node act as fenced, whether or not its group has a majority to store the fence.
    public void setSuperseded(boolean isSuperseded) {
        this.isSuperseded = isSuperseded;
    }

    public boolean isSuperseded() {
        return isSuperseded;
    }

    public boolean isFenced() {
        return isSuperseded || stored().id != 0;
    }

    boolean refusesWrites() {
        return isClosing || isFenced();
    }

    /// Returns whether a command may be sent to the log now. Under a fence, only its removal may.
    boolean admits(PendingCommand call) {
        if (!refusesWrites()) {
            return true;
        }
        var command = CommandCodec.decode(ByteBuffer.wrap(call.command()));
        if (command instanceof Fork) {
            return true;
        }
        return command instanceof PutSetting put
                && put.name().equals(Fence.SETTING)
                && (put.value() == null) == (stored().id != 0);
    }

    /// Wraps the callback of a read that must be up to date, so that the read fails under a fence.
    Consumer<Readiness> guard(Consumer<Readiness> ready) {
        Consumer<Readiness> guarded =
                readiness ->
                        ready.accept(
                                isFenced()
                                        ? new Readiness.NoLeader(
                                                "the cluster is fenced: another site takes over")
                                        : readiness);
        return ready instanceof WakeUp ? (WakeUp<Readiness>) guarded::accept : guarded;
    }
}
