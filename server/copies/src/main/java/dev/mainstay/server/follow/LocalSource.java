package dev.mainstay.server.follow;

import dev.mainstay.consensus.CommittedEntry;
import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.EntriesGoneException;
import dev.mainstay.consensus.EntryFiles;
import dev.mainstay.consensus.EntrySource;
import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.ReplicatedLog;
import dev.mainstay.server.gateway.FormatGate;
import dev.mainstay.server.gateway.GroupGateway;
import dev.mainstay.server.gateway.WriteFence;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.server.group.SettingCache;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// This node as a source of committed entries, whether it is a Raft member or pulls them itself.
/// Thread-safe; methods that read entries may block on the disk.
public final class LocalSource implements EntrySource {

    private final GroupGateway gateway;
    private final ReplicatedLog log;
    private final EntrySource entries;
    private final @Nullable PulledLog pulled;
    private final SettingCache<Epochs> epochs;
    private final long silentMillisMax;

    /// The entries that this Raft member pulled before its cluster was promoted. The old primary
    /// needs the last of them to follow without a copy. Volatile: cleared by [#runUpkeep].
    private volatile @Nullable EntryFiles beforePromotion;

    private final Path pulledDirectory;

    public LocalSource(
            GroupGateway gateway, ReplicatedLog log, Identity identity, Duration electionTimeout)
            throws IOException {
        this.gateway = gateway;
        this.log = log;
        entries = log.entries();
        pulled = log instanceof PulledLog own ? own : null;
        epochs = new SettingCache<>(gateway::store, Epochs::of);
        silentMillisMax = 2 * electionTimeout.toMillis();
        pulledDirectory = identity.pulledDirectory();
        if (pulled == null && Files.exists(pulledDirectory)) {
            beforePromotion = new EntryFiles(pulledDirectory, Long.MAX_VALUE);
        }
    }

    @Override
    public List<CommittedEntry> readAfter(LogIndex after, int bytesMax) throws IOException {
        var earlier = beforePromotion;
        return earlier != null && after.compareTo(earlier.last()) < 0
                ? earlier.readAfter(after, bytesMax)
                : entries.readAfter(after, bytesMax);
    }

    /// Deletes the entries from before the promotion once the Raft log no longer goes on from them.
    public void runUpkeep() throws IOException {
        var earlier = beforePromotion;
        if (earlier != null && !hasEntriesAfter(earlier.last())) {
            beforePromotion = null;
            earlier.clear();
            DurableFiles.deleteTree(pulledDirectory);
        }
    }

    private boolean hasEntriesAfter(LogIndex index) throws IOException {
        try {
            var _ = readAfter(index, 1);
            return true;
        } catch (EntriesGoneException _) {
            return false;
        }
    }

    SourceState state() {
        if (pulled != null) {
            return pulled.state(!gateway.isDiverged());
        }
        var status = log.status();
        boolean isLed =
                status.isLeader()
                        ? !log.isCutOff()
                        : status.leader() != null && log.leaderSilentMillis() < silentMillisMax;
        boolean isLive = isLed && !gateway.isDiverged() && status.applied().value() >= 0;
        return new SourceState(
                status.self(),
                isLive,
                status.term(),
                status.leader(),
                gateway.membership(),
                epochs.get());
    }

    PrimaryPosition primary() {
        return pulled != null
                ? pulled.primary()
                : new PrimaryPosition(
                        log.status().committed().value(),
                        gateway.store().position().lsn(),
                        System.currentTimeMillis() * 1_000);
    }

    public Probe probe(Probe.Request request) throws IOException {
        var state = state();
        try (var view = gateway.store().openReadView()) {
            // The position, the timelines and the fence must describe one state.
            var history = Epochs.of(view);
            return new Probe(
                    gateway.clusterId(),
                    new SourceState(
                            state.id(),
                            state.isLive(),
                            state.term(),
                            state.leader(),
                            state.primary(),
                            history),
                    view.position(),
                    primary(),
                    request.after() >= 0 && hasEntriesAfter(new LogIndex(request.after())),
                    pulled != null && pulled.isCopying(),
                    pulled != null && pulled.isPaused(),
                    new FormatGate(gateway).isSupported(),
                    WriteFence.Value.of(view).id(),
                    pulled == null ? null : pulled.file().get(),
                    Founders.of(view),
                    Objects.requireNonNullElse(
                            gateway.members().announcedUpstream(request.announced()), ""),
                    history.databaseId(gateway.clusterId()),
                    history.number(),
                    history.holdsClaim());
        }
    }
}
