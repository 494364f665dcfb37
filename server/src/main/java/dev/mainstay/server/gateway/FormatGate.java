package dev.mainstay.server.gateway;

import dev.mainstay.consensus.MemberId;
import dev.mainstay.statemachine.command.Command.PutSetting;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps what older builds cannot read out of the log until no member runs one: such a member would
/// stop, or store something else than the others.
///
/// Each member writes the newest format that it reads into a replicated setting of its own. Whoever
/// leads raises the group's once all voters have said enough; it never goes down. Format 1 is
/// etcd's keys, leases and settings; 2 adds SQL's keys and transactions in parts.
public final class FormatGate {

    private static final int FORMAT = 2;
    private static final String GROUP = "format";
    private static final String MEMBER = "format.member.";
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final Logger LOG = LoggerFactory.getLogger(FormatGate.class);

    private final Gateway gateway;

    /// Volatile: set once, by whoever sees it first.
    private volatile boolean isOpen;

    public FormatGate(Gateway gateway) {
        this.gateway = gateway;
    }

    /// Whether the log may carry everything that this build writes.
    public boolean isOpen() {
        if (!isOpen) {
            isOpen = read(GROUP) >= FORMAT;
        }
        return isOpen;
    }

    /// The newest format that this build reads.
    public static int newest() {
        return FORMAT;
    }

    /// The group's format.
    public int inUse() {
        return read(GROUP);
    }

    /// Does what is due. To be called now and then, by one thread that may block on the disk.
    public void look() {
        if (isOpen()) {
            return;
        }
        var self = gateway.standing().self();
        if (read(name(self)) < FORMAT) {
            write(name(self));
        } else if (gateway.standing().isLeader()
                && gateway.membership().members().stream()
                        .allMatch(voter -> read(name(voter.id())) >= FORMAT)) {
            LOG.info("all members read format {}: SQL can be used", FORMAT);
            write(GROUP);
        }
    }

    private static String name(MemberId member) {
        return MEMBER + HexFormat.of().toHexDigits(member.number());
    }

    private int read(String name) {
        byte @Nullable [] value;
        try (var view = gateway.store().openReadView()) {
            value = view.setting(name);
        }
        return value == null ? 1 : Integer.parseInt(new String(value, StandardCharsets.US_ASCII));
    }

    private void write(String name) {
        var value = Integer.toString(FORMAT).getBytes(StandardCharsets.US_ASCII);
        var command = new PutSetting(gateway.newId(), gateway.since(), name, value, null);
        gateway.write(command, System.nanoTime() + TIMEOUT_NANOS, _ -> {});
    }
}
