package dev.mainstay.server.gateway;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.statemachine.Feature;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.support.Deadline;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps each [Feature] out of the log until no member runs a build that lacks it: such a member
/// would stop, or store and answer something else than the others.
///
/// Each member writes the newest format that it reads into a replicated setting of its own. The
/// leader raises the group's format to the lowest of these, replicas without a vote included. The
/// group's format never goes down. Format 1 is etcd's keys, leases and settings.
public final class FormatGate {

    private static final String GROUP = "format";
    private static final String MEMBER = "format.member.";

    /// The format with which the cluster was founded. Releases before format 4 did not write it.
    private static final String FOUNDED = "format.founded";

    /// Follows the group's format from 3 on. Builds of format 2 never compare that number with
    /// their own, but they stop with this text when the setting is not a plain number.
    private static final String NOTICE =
            " is the cluster's format: this build is too old for it, install a newer one";

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Logger LOG = LoggerFactory.getLogger(FormatGate.class);

    private final Gateway gateway;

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

    /// Like [#allows], but first waits a limited time for a new cluster to choose its format.
    public boolean awaitAllows(Feature feature) {
        var _ =
                Deadline.in(TIMEOUT.multipliedBy(2))
                        .awaitUninterruptibly(Duration.ofMillis(20), () -> allows(Feature.SQL));
        return allows(feature);
    }

    /// Returns the group's format.
    public int inUse() {
        int format = parse(setting(gateway.store(), GROUP));
        known = format;
        return format;
    }

    /// Returns whether the cluster has had the feature from its start, and was not upgraded to it.
    public boolean wasFoundedWith(Feature feature) {
        return parse(setting(gateway.store(), FOUNDED)) >= feature.format();
    }

    /// Returns the newest format that a member is known to read, without asking the member.
    public int of(Member member) {
        return Math.max(inUse(), parse(setting(gateway.store(), name(member.id()))));
    }

    /// Returns why this build must not serve the store's data; null if it may.
    public static @Nullable String refusal(Store store) {
        int format = parse(setting(store, GROUP));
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
    public void advance(ToIntFunction<Member> runningFormat, boolean isFounder) {
        var self = name(gateway.status().self());
        if (parse(setting(gateway.store(), self)) != Feature.NEWEST_FORMAT) {
            write(self, Integer.toString(Feature.NEWEST_FORMAT), null);
            return;
        }
        var stored = setting(gateway.store(), GROUP);
        int current = parse(stored);
        if (current >= Feature.NEWEST_FORMAT || !gateway.status().isLeader()) {
            return;
        }
        int common = lowest(member -> parse(setting(gateway.store(), name(member.id()))));
        if (common > current && current >= Feature.SQL.format()) {
            // A member that went back to a build of format 2 has left its higher number behind.
            common = Math.min(common, lowest(runningFormat));
        }
        if (common > current) {
            LOG.info("all members read format {}: the cluster uses it from now on", common);
            if (stored == null && (isFounder || gateway.since() == 1)) {
                write(FOUNDED, Integer.toString(common), null);
            }
            var value = common + (common > Feature.SQL.format() ? NOTICE : "");
            write(GROUP, value, stored == null ? new byte[0] : stored);
        }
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

    private static int parse(byte @Nullable [] value) {
        return value == null
                ? 1
                : Integer.parseInt(new String(value, StandardCharsets.US_ASCII).split(" ", 2)[0]);
    }

    private void write(String name, String value, byte @Nullable [] expected) {
        var bytes = value.getBytes(StandardCharsets.US_ASCII);
        var command = new PutSetting(gateway.newId(), gateway.since(), name, bytes, expected);
        gateway.write(command, Deadline.in(TIMEOUT), _ -> {});
    }
}
