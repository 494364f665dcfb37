package dev.mainstay.server.gateway;

import static dev.mainstay.statemachine.apply.GroupFormat.parse;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.statemachine.Feature;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.apply.GroupFormat;
import dev.mainstay.statemachine.command.Command.NodeStart;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.support.Deadline;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps each [Feature] out of the log until no member runs a build that lacks it: such a member
/// would stop, or store and answer something else than the others.
///
/// A leader raises a format below [#OLDEST_FORMAT] at once, and no data are written before that. It
/// waits for no member, because a member that cannot read that format gets no entries. A new
/// cluster begins with the newest format, so that its first statement can use every feature.
///
/// For later formats, each member writes the newest format that it reads into a replicated setting
/// of its own. The leader raises the group's format to the lowest of these, replicas without a vote
/// included. The group's format never goes down.
public final class FormatGate {

    /// The oldest format in which this build writes. It reads all formats. Only a node that reads
    /// this format may run beside this build.
    public static final int OLDEST_FORMAT = 5;

    public static final String GROUP = GroupFormat.SETTING;
    public static final String MEMBER = "format.member.";

    /// The format with which the cluster was founded. Releases before format 4 did not write it.
    public static final String FOUNDED = "format.founded";

    /// The major version of PostgreSQL with which the cluster was founded. Releases before format 6
    /// did not write it, and it is never written into a cluster that has SQL data.
    public static final String INITIAL_VERSION = "sql.initial_version";

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Logger LOG = LoggerFactory.getLogger(FormatGate.class);

    private final Gateway gateway;
    private final AtomicBoolean isWriting = new AtomicBoolean();

    /// The group's format is at least this. Volatile: written by any thread that reads the store.
    private volatile int known = 1;

    public FormatGate(Gateway gateway) {
        this.gateway = gateway;
    }

    /// Returns whether every member knows the feature, as far as this node has applied the log.
    /// Once true, it stays true.
    public boolean allows(Feature feature) {
        return known >= feature.format() || inUse() >= feature.format();
    }

    /// Returns whether the group has reached [#OLDEST_FORMAT]. Once true, it stays true.
    public boolean isSupported() {
        return known >= OLDEST_FORMAT || inUse() >= OLDEST_FORMAT;
    }

    /// @param stored the value of the setting [#GROUP]
    public static boolean isSupported(byte @Nullable [] stored) {
        return parse(stored) >= OLDEST_FORMAT;
    }

    /// Returns whether a command must wait for [#OLDEST_FORMAT]. Settings do not wait: they raise
    /// the format, and lift a fence.
    public boolean delays(PendingCommand call) {
        if (isSupported()) {
            return false;
        }
        var command = CommandCodec.decode(ByteBuffer.wrap(call.command()));
        return !(command instanceof PutSetting || command instanceof NodeStart);
    }

    /// Returns the group's format.
    public int inUse() {
        int format = inUse(gateway.store());
        known = format;
        return format;
    }

    public static int inUse(Store store) {
        return parse(setting(store, GROUP));
    }

    /// Returns the value of the setting [#GROUP]. Builds of format 2 never compare the number with
    /// their own, but they stop with this text because it is not a plain number.
    public static String text(int format) {
        return format
                + " is the cluster's format: this build is too old for it, install a newer one";
    }

    /// Returns whether release 0.4 or a later one has founded the cluster.
    public boolean wasFoundedWithLeases() {
        return setting(gateway.store(), FOUNDED) != null;
    }

    /// Returns whether the store is past the cluster's founding, so that [#initialVersion] stays.
    public boolean isFounded() {
        return isSupported() || gateway.since() > 1;
    }

    /// Returns the value of the setting [#INITIAL_VERSION], or 0.
    public int initialVersion() {
        var stored = setting(gateway.store(), INITIAL_VERSION);
        return stored == null ? 0 : parse(stored);
    }

    /// Returns why this build must not serve the store's data; null if it may.
    public static @Nullable String refusal(Store store) {
        int format = inUse(store);
        return format <= Feature.NEWEST_FORMAT
                ? null
                : "the cluster uses format %d, but this build reads up to %d: upgrade it"
                        .formatted(format, Feature.NEWEST_FORMAT);
    }

    /// Publishes this member's format, and on the leader raises the group's. Called periodically by
    /// one thread, which may block.
    ///
    /// @param runningFormat asks a member for the newest format that its running build reads; 0 if
    ///   the member does not answer
    /// @param isFounder whether this process has founded the cluster. Release 0.1 stored no format,
    ///   and so its clusters look like new ones otherwise
    /// @param version the [#INITIAL_VERSION] for a cluster that begins empty
    public void advance(ToIntFunction<Member> runningFormat, boolean isFounder, int version) {
        known = inUse(gateway.store());
        if (isWriting.get()) {
            return;
        }
        var self = name(gateway.status().self());
        if (parse(setting(gateway.store(), self)) != Feature.NEWEST_FORMAT) {
            write(self, Integer.toString(Feature.NEWEST_FORMAT), null);
            return;
        }
        if (gateway.leadingTerm() == 0) {
            return;
        }
        var stored = setting(gateway.store(), GROUP);
        int current = parse(stored);
        if (stored == null && !wasFoundedWithLeases() && (isFounder || gateway.since() == 1)) {
            if (!isFounded() && initialVersion() == 0) {
                write(INITIAL_VERSION, Integer.toString(version), new byte[0]);
            } else {
                write(FOUNDED, Integer.toString(Feature.NEWEST_FORMAT), null);
            }
            return;
        }
        int next = current < OLDEST_FORMAT ? first() : common(current, runningFormat);
        if (next > current) {
            LOG.info("the cluster uses format {} from now on", next);
            write(GROUP, text(next), stored == null ? new byte[0] : stored);
        }
    }

    /// Returns the pause between two calls of [#advance], which is short while writes wait.
    public Duration pause() {
        return Duration.ofMillis(
                known >= OLDEST_FORMAT || gateway.pullStatus() != null ? 1_000 : 20);
    }

    /// Returns the first format in which the cluster writes.
    private int first() {
        return Math.max(OLDEST_FORMAT, parse(setting(gateway.store(), FOUNDED)));
    }

    private int common(int current, ToIntFunction<Member> runningFormat) {
        int published = lowest(member -> parse(setting(gateway.store(), name(member.id()))));
        // A member that went back to its old build may have left its higher number behind.
        return published > current ? Math.min(published, lowest(runningFormat)) : current;
    }

    private int lowest(ToIntFunction<Member> format) {
        var membership = gateway.membership();
        return Stream.of(membership.members(), membership.previous())
                .flatMap(List::stream)
                .distinct()
                .mapToInt(format)
                .min()
                .orElse(1);
    }

    private static String name(MemberId member) {
        return MEMBER + HexFormat.of().toHexDigits(member.number());
    }

    private static byte @Nullable [] setting(Store store, String name) {
        try (var view = store.openReadView()) {
            return view.setting(name);
        }
    }

    private void write(String name, String value, byte @Nullable [] expected) {
        var bytes = value.getBytes(StandardCharsets.US_ASCII);
        var command = new PutSetting(gateway.newId(), gateway.since(), name, bytes, expected);
        isWriting.set(true);
        gateway.write(command, Deadline.in(TIMEOUT), _ -> isWriting.set(false));
    }
}
