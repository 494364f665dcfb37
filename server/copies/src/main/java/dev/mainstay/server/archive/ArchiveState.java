package dev.mainstay.server.archive;

import com.google.gson.Gson;
import dev.mainstay.consensus.CommittedEntry;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.BaseBackup;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Outcome;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.server.group.ArchiveFork;
import dev.mainstay.server.group.ArchivePrimary;
import dev.mainstay.server.group.EpochSettings;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.server.group.SettingCache;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Reads and writes the replicated settings `archive.*`, through which the members coordinate.
/// Thread-safe; methods that throw `IOException` wait for the cluster.
final class ArchiveState {
    private static final String STATUS = ArchiveFork.STATUS;
    private static final String REPORT = "archive.member.";

    /// The last verification, which is stored apart from the status.
    private static final String VERIFICATION = "archive.verification";

    /// Counts the prunings that have deleted files of base backups.
    private static final String GENERATION = "archive.generation";

    /// Each names a manifest that is not known to have reached the archive while its request stood.
    private static final String UNCONFIRMED = "archive.unconfirmed.";

    /// Holds the LSN up to which `pg_switch_wal` wants the log archived.
    private static final String SWITCH = "archive.switch";

    /// Each holds a restore point that is not archived yet: its LSN, a blank, and its name.
    private static final String POINT = "archive.point.";

    private static final Duration TIMEOUT = Duration.ofSeconds(7);

    private final Gateway gateway;
    private final InstantSource clock;
    private final SettingCache<Epochs> epochs;
    private final SettingCache<ArchiveStatus> cachedStatus;

    /// A restore point that waits for the archiver.
    record PendingPoint(String setting, long lsn, String name) {}

    /// Keeps a node without an archive from loading the JSON library.
    private static final class Json {
        static final Gson GSON = new Gson();
    }

    ArchiveState(Gateway gateway, InstantSource clock) {
        this.gateway = gateway;
        this.clock = clock;
        epochs = new SettingCache<>(gateway::store, Epochs::of);
        cachedStatus = new SettingCache<>(gateway::store, view -> parse(view.setting(STATUS)));
    }

    long nowMicros() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, clock.instant());
    }

    /// Returns for how long [#nowMicros] is known to have run without a jump.
    long steadyMicros() {
        return gateway.clock().steadyMicros();
    }

    /// Returns whether an entry has nothing but what the archiver itself writes. Recording that
    /// such entries are archived would make the next ones, and an idle cluster would never come to
    /// rest.
    static boolean isBookkeeping(CommittedEntry entry) {
        return !entry.hasCommands()
                || entry.decode().commands().stream()
                        .allMatch(command ->
                                CommandCodec.decode(command) instanceof PutSetting put
                                        && (put.name().equals(STATUS)
                                                || put.name().equals(VERIFICATION)
                                                || put.name().equals(GENERATION)
                                                || put.name().startsWith(UNCONFIRMED)
                                                || put.name().startsWith(REPORT)));
    }

    /// Identifies the line of log entries that this cluster writes. A status with another owner was
    /// inherited, and its timeline must be left alone.
    String owner() {
        long timeline = epochs.get().timelineId();
        return HexFormat.of().toHexDigits(gateway.clusterId())
                + (timeline == 0 ? "" : "." + HexFormat.of().toHexDigits(timeline));
    }

    ArchiveStatus status() {
        return parse(read(STATUS));
    }

    /// Like [#status], but cheap enough to poll. It may lack the entry that is just being applied.
    ArchiveStatus cachedStatus() {
        return cachedStatus.get();
    }

    private ArchiveStatus parse(byte @Nullable [] stored) {
        var status = stored == null ? null : Json.GSON.fromJson(text(stored), ArchiveStatus.class);
        var owner = owner();
        return status != null && status.owner().equals(owner) ? status : ArchiveStatus.off(owner);
    }

    /// Changes the status, if this member still leads in `term` and nobody else changes it. The
    /// write may be applied after a timeout or in a later term, but only to the status that it
    /// read.
    void update(long term, UnaryOperator<ArchiveStatus> change) throws IOException {
        var stored = read(STATUS);
        var before = parse(stored);
        var after = change.apply(before);
        if (!after.equals(before)) {
            requireTerm(term);
            write(STATUS, Json.GSON.toJson(after), stored == null ? new byte[0] : stored);
        }
    }

    /// Makes every request for a base backup fail that is not applied yet, by giving the finished
    /// request `last` a new number. Returns false if `last` is pending, or no longer the newest.
    boolean invalidateLateRequests(long term, ArchiveStatus.Backup last) throws IOException {
        if (last.isPending()) {
            return false;
        }
        var renumbered = last.withRequest(gateway.store().position().index());
        update(term, status -> status.backup().equals(last) ? status.with(renumbered) : status);
        return status().backup().equals(renumbered);
    }

    /// Returns the generation in which base backups name the files that they upload.
    long generation() {
        return parseGeneration(read(GENERATION));
    }

    /// Makes later base backups upload their files under names that the archive has never had.
    void raiseGeneration() throws IOException {
        var stored = read(GENERATION);
        write(
                GENERATION,
                Long.toString(parseGeneration(stored) + 1),
                stored == null ? new byte[0] : stored);
    }

    private static long parseGeneration(byte @Nullable [] stored) {
        return stored == null ? 0 : Long.parseLong(text(stored));
    }

    /// Records that a base backup's manifest is about to be written, and may arrive late.
    void markUnconfirmed(ArchiveFolder timeline, BaseBackup backup) throws IOException {
        write(UNCONFIRMED + timeline.path(backup.name()), "true", null);
    }

    /// Records that a base backup's manifest was in the archive while its request still stood.
    void confirm(ArchiveFolder timeline, BaseBackup backup) throws IOException {
        if (!isConfirmed(timeline, backup)) {
            write(UNCONFIRMED + timeline.path(backup.name()), null, null);
        }
    }

    /// Returns false if a pruner may have missed the base backup's manifest. Deletions of the files
    /// that the manifest lists may then be on their way. Manifests from before format 5 have no
    /// mark, and count as confirmed.
    boolean isConfirmed(ArchiveFolder timeline, BaseBackup backup) {
        return read(UNCONFIRMED + timeline.path(backup.name())) == null;
    }

    /// Returns a member's report about a timeline, which is blank if it has made none.
    ArchiverReport report(MemberId member, String timeline) {
        var stored = read(REPORT + member);
        var report = stored == null ? null : Json.GSON.fromJson(text(stored), ArchiverReport.class);
        return report != null && report.timeline().equals(timeline)
                ? report
                : ArchiverReport.blank(timeline);
    }

    /// Stores this member's report, if it has changed.
    void publish(ArchiverReport report) throws IOException {
        var self = gateway.status().self();
        if (!report.equals(report(self, report.timeline()))) {
            write(REPORT + self, Json.GSON.toJson(report), null);
        }
    }

    /// Stores what a standby of the archive must know of this cluster, if it has changed.
    void publish(ArchivePrimary primary) throws IOException {
        var stored = read(ArchivePrimary.SETTING);
        if (stored == null || !text(stored).equals(primary.text())) {
            write(ArchivePrimary.SETTING, primary.text(), null);
        }
    }

    /// Stores a history that has the promotions and restores of the stored one.
    void publish(Epochs history) throws IOException {
        write(EpochSettings.EPOCHS, EpochSettings.text(history), null);
    }

    /// Returns what is known of a timeline's verification, which is blank before the first.
    VerificationStatus verification(String timeline) {
        var stored = read(VERIFICATION);
        var found =
                stored == null ? null : Json.GSON.fromJson(text(stored), VerificationStatus.class);
        return found != null && found.timeline().equals(timeline)
                ? found
                : VerificationStatus.blank(timeline);
    }

    /// Stores the state of the verification, if it has changed.
    void publish(VerificationStatus verification) throws IOException {
        if (!verification.equals(verification(verification.timeline()))) {
            write(VERIFICATION, Json.GSON.toJson(verification), null);
        }
    }

    /// Asks the leader to archive the log now, and returns an LSN that is after every commit that
    /// was acknowledged before.
    long requestSwitch() throws IOException {
        awaitStrict();
        write(SWITCH, Long.toString(gateway.store().position().lsn()), null);
        return gateway.store().position().lsn();
    }

    /// Returns an LSN that the archive must get beyond; -1 if there is none.
    long switchLsn() {
        var stored = read(SWITCH);
        return stored == null ? -1 : Long.parseLong(text(stored));
    }

    void addPoint(long lsn, String name) throws IOException {
        write(POINT + gateway.newId(), lsn + " " + name, null);
    }

    List<PendingPoint> pendingPoints() {
        try (var view = gateway.store().openReadView()) {
            return view.settings(POINT).stream()
                    .map(setting -> {
                        var words = text(setting.value()).split(" ", 2);
                        return new PendingPoint(setting.name(), Long.parseLong(words[0]), words[1]);
                    })
                    .toList();
        }
    }

    void remove(PendingPoint point) throws IOException {
        write(point.setting, null, null);
    }

    /// Waits until this node has every commit that was acknowledged before.
    void awaitStrict() throws IOException {
        var ready = new CompletableFuture<Readiness>();
        gateway.whenStrict(Deadline.in(TIMEOUT), ready::complete);
        if (!(await(ready) instanceof Readiness.Ready)) {
            throw new IOException("no leader answers");
        }
    }

    /// Throws unless a majority confirms now that this member leads in `term`.
    void proveLeadership(long term) throws IOException {
        awaitStrict();
        requireTerm(term);
    }

    void requireTerm(long term) throws IOException {
        if (gateway.leadingTerm() != term) {
            throw new IOException("this member no longer leads");
        }
    }

    private byte @Nullable [] read(String name) {
        try (var view = gateway.store().openReadView()) {
            return view.setting(name);
        }
    }

    private static String text(byte[] stored) {
        return new String(stored, StandardCharsets.UTF_8);
    }

    private void write(String name, @Nullable String value, byte @Nullable [] expected)
            throws IOException {
        var bytes = value == null ? null : value.getBytes(StandardCharsets.UTF_8);
        var outcome = new CompletableFuture<Outcome>();
        gateway.write(
                new PutSetting(gateway.newId(), gateway.since(), name, bytes, expected),
                Deadline.in(TIMEOUT),
                outcome::complete);
        if (!(await(outcome) instanceof Outcome.Applied applied
                && applied.result().verdict() instanceof Verdict.Done)) {
            throw new IOException("the cluster did not confirm the write of " + name);
        }
    }

    private static <T> T await(CompletableFuture<T> result) throws IOException {
        try {
            return result.get(2 * TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the cluster does not answer", e);
        }
    }
}
