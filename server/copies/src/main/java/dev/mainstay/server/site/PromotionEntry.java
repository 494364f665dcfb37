package dev.mainstay.server.site;

import dev.mainstay.consensus.CommittedEntry;
import dev.mainstay.consensus.EntryCodec;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.MembershipText;
import dev.mainstay.server.archive.folder.EpochClaim;
import dev.mainstay.server.follow.Founders;
import dev.mainstay.server.gateway.CascadingReplicas;
import dev.mainstay.server.gateway.MemberAnnouncements;
import dev.mainstay.server.gateway.StandbyAddresses;
import dev.mainstay.server.gateway.WriteFence;
import dev.mainstay.server.group.ArchiveFork;
import dev.mainstay.server.group.Epoch;
import dev.mainstay.server.group.EpochSettings;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.statemachine.Feature;
import dev.mainstay.statemachine.apply.Fence;
import dev.mainstay.statemachine.apply.GroupFormat;
import dev.mainstay.statemachine.command.Command.Fork;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Forks;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/// Makes the log entry that promotes a standby cluster. It is the only entry that no leader
/// commits: the most advanced standby node appends it to its own entries, and the others pull it
/// from there.
///
/// The entry begins an epoch with a new timeline, names the [Founders], records the [ArchiveFork],
/// lifts the old primary's fence, and replaces the old primary's cascading replicas and
/// announcements by the site's own. Everything else in the state carries over as it is.
///
/// @param founders the nodes of the standby cluster
/// @param claim the new epoch. Its rank is higher than every term that the standby's nodes have
///   seen. Without a holder, the site begins a database of its own
/// @param isLossless whether the state is known to have all commits of the old primary
record PromotionEntry(
        long cluster,
        Membership founders,
        EpochClaim claim,
        boolean isClaimStored,
        boolean isLossless,
        CascadingReplicas replicas) {

    /// @param micros the time of the promotion
    CommittedEntry after(ReadView state, long micros) {
        var random = new SecureRandom();
        var at = state.position();
        var fence = WriteFence.Value.of(state);
        long entryTerm = Math.max(claim.rank(), at.term() + 1);
        var epochs =
                Epochs.of(state)
                        .then(
                                new Epoch(
                                        claim.number(),
                                        Epoch.Cause.PROMOTION,
                                        claim.holder(),
                                        random.nextLong() | 1,
                                        entryTerm,
                                        Epoch.forkAfter(at),
                                        fence.id()));
        if (claim.holder() == 0) {
            epochs = epochs.withDatabase(random.nextLong() | 1);
        } else if (isClaimStored) {
            epochs = epochs.withClaimStored();
        }
        assert epochs.continues(Epochs.of(state), at.index()) : epochs + " at " + at;
        long idHigh = random.nextLong() | Long.MIN_VALUE;
        var commands = new ArrayList<byte[]>();
        settings(state, epochs, micros)
                .forEach((name, value) -> {
                    var id = new TxnId(idHigh, commands.size());
                    var put =
                            new PutSetting(
                                    id,
                                    at.revision(),
                                    name,
                                    value.orElse(null),
                                    state.setting(name));
                    commands.add(CommandCodec.encode(put));
                });
        if (!isLossless && allowsGap(state)) {
            var id = new TxnId(idHigh, commands.size());
            commands.add(CommandCodec.encode(new Fork(id, at.revision(), micros, null)));
        }
        return new CommittedEntry(
                new LogPosition(entryTerm, new LogIndex(at.index() + 1)),
                ByteBuffer.wrap(EntryCodec.encode(micros, commands)));
    }

    /// Returns the settings to write; an empty value removes one.
    private Map<String, Optional<byte[]>> settings(ReadView state, Epochs epochs, long micros) {
        var settings = new TreeMap<String, Optional<byte[]>>();
        settings.put(Fence.SETTING, Optional.empty());
        EpochSettings.of(epochs).forEach((name, value) -> settings.put(name, text(value)));
        settings.put(Founders.SETTING, text(MembershipText.format(founders)));
        settings.put(ArchiveFork.STATUS, Optional.empty());
        settings.put(ArchiveFork.SETTING, Optional.ofNullable(ArchiveFork.leaving(state, micros)));
        if (!isLossless && !allowsGap(state)) {
            settings.put(
                    Forks.gaplessSetting(state.position()),
                    Optional.of(Forks.gaplessValue(state.position())));
        }
        for (var prefix : List.of(replicas.prefix(), MemberAnnouncements.PREFIX)) {
            state.settings(prefix)
                    .forEach(setting -> settings.put(setting.name(), Optional.empty()));
        }
        for (var address : SiteNode.addresses(founders)) {
            settings.put(new StandbyAddresses(cluster).setting(address), Optional.empty());
        }

        var members = SiteIds.rename(founders, id -> SiteIds.promoted(id, epochs.timelineId()));
        for (var replica : members.replicas()) {
            var upstream = Objects.requireNonNull(members.upstreams().get(replica.id()));
            settings.put(
                    replicas.setting(replica.id()),
                    Optional.of(CascadingReplicas.value(replica, upstream)));
        }
        return settings;
    }

    private static boolean allowsGap(ReadView state) {
        return GroupFormat.parse(state.setting(GroupFormat.SETTING)) >= Feature.FORK_GAPS.format();
    }

    private static Optional<byte[]> text(String text) {
        return text.isEmpty()
                ? Optional.empty()
                : Optional.of(text.getBytes(StandardCharsets.UTF_8));
    }
}
