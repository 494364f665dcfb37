package dev.mainstay.server.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.archive.ArchiveModel.Timeline;
import dev.mainstay.server.archive.ModelHistory.Copy;
import dev.mainstay.server.archive.SimulatedCluster.World;
import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.BackupManifest;
import dev.mainstay.server.archive.folder.EpochClaim;
import dev.mainstay.server.archive.folder.EpochClaims;
import dev.mainstay.server.archive.recovery.ArchiveRestore;
import dev.mainstay.server.archive.recovery.ArchiveVerification;
import dev.mainstay.server.archive.recovery.RecoveryPlan;
import dev.mainstay.server.archive.recovery.RecoveryProgress;
import dev.mainstay.server.archive.recovery.RecoveryTarget;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.archive.store.FaultyS3Server;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.server.backup.StateImage;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.config.FileErrors;
import dev.mainstay.server.follow.ArchiveStandby;
import dev.mainstay.server.group.Epoch;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.server.site.PromotionSteps;
import dev.mainstay.statemachine.mvcc.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The life of one archive, from a seed: its clusters write, switch sites, fail over and are
/// restored, while files are damaged and S3 fails. The [ArchiveModel] judges each restore and each
/// promotion.
final class ArchiveSimulation implements RecoveryProgress, AutoCloseable {

    private static final Pattern RESTORED =
            Pattern.compile(
                    "restored the state of .* \\(LSN (.+), log index (\\d+)\\): .*, digest (.+)");

    /// What a refusal may say. A bare path or a bare exception is no cause.
    private static final Pattern CAUSE =
            Pattern.compile(
                    String.join(
                            "|",
                            "is damaged",
                            "is missing",
                            "no such file",
                            "s3://bucket/\\S*: ",
                            "breaks off",
                            "clock has jumped",
                            "no (later )?base backup",
                            "outside the recovery window",
                            "--timeline",
                            "has no timeline",
                            "not in the archive",
                            "another timeline",
                            "as a new cluster",
                            "the primary had reached",
                            "not yet those of"));

    private final Random random;
    private final boolean hasBadClocks;
    private final Path root;
    private final @Nullable FaultyS3Server s3;
    private final World world;
    private final ArchiveFiles files;
    private final ArchiveDamage damage;
    private final ArchiveModel model;
    private final Map<String, Integer> counts;
    private final List<String> journal = new ArrayList<>();

    /// Old primaries and trials that still run.
    private final List<SimulatedCluster> others = new ArrayList<>();

    /// For each cluster, the first step of its history that it has not inherited.
    private final Map<SimulatedCluster, Integer> firstSteps = new HashMap<>();

    private SimulatedCluster primary;
    private @Nullable SimulatedCluster standby;
    private @Nullable ArchiveStandby archiveStandby;

    private boolean hasHadStorm;
    private String lastSaid = "";
    private Consumer<Map<Integer, Long>> falsification = _ -> {};

    private record Restored(Path image, ModelHistory history) {}

    private interface Action {
        void run() throws IOException;
    }

    /// @param counts is raised for each outcome, so that a test can tell that all have occurred
    ArchiveSimulation(Path folder, long seed, boolean isInS3, Map<String, Integer> counts)
            throws IOException, BadConfig {
        this.counts = counts;
        // Neighbouring seeds would begin with almost the same numbers.
        random = new Random(new SplittableRandom(seed).nextLong());
        hasBadClocks = random.nextInt(3) == 0;
        root = folder.resolve("archive");
        s3 = isInS3 ? new FaultyS3Server(root, seed) : null;
        var url = isInS3 ? FaultyS3Server.URL : "file://" + root;
        var settings =
                new ArchiveSettings(
                        url,
                        Duration.ofNanos(1),
                        Duration.ofSeconds(random.nextInt(30, 200)),
                        Duration.ofNanos(1_000),
                        Duration.ofSeconds(random.nextBoolean() ? random.nextInt(30, 150) : 900),
                        0);
        var config = ConfigLoader.load(writeConfig(folder));
        Files.createDirectories(config.directory());
        world = new World(folder, new AtomicLong(1_700_000_000_000_000L), config, settings);
        files = ArchiveFiles.open(url, config.archive());
        damage = new ArchiveDamage(root);
        model = new ArchiveModel(root, damage, this::readManifest);
        primary = new SimulatedCluster(world, 7, false, world.newDirectory(), new ModelHistory());
        firstSteps.put(primary, 0);
        primary.elect();
    }

    private Path writeConfig(Path folder) throws IOException {
        var lines = new ArrayList<>(List.of("node.name = n0", "node.directory = n0"));
        if (random.nextBoolean()) {
            Files.writeString(folder.resolve("key"), "k".repeat(32));
            lines.add("archive.key_file = key");
        }
        if (s3 != null) {
            Files.writeString(
                    folder.resolve("credentials"),
                    "aws_access_key_id = id\naws_secret_access_key = secret\n");
            lines.add("archive.s3.credentials_file = credentials");
            lines.add("archive.s3.endpoint = \"" + s3.endpoint() + "\"");
        }
        return Files.write(folder.resolve("node.conf"), lines);
    }

    private BackupManifest readManifest(String timeline, long index) throws IOException {
        try (var plain = ArchiveFiles.open("file://" + root, world.config().archive())) {
            var folder = new ArchiveFolder(plain, timeline);
            return folder.read(
                    folder.backups().stream()
                            .filter(backup -> backup.at().index() == index)
                            .findFirst()
                            .orElseThrow());
        }
    }

    /// Changes the rows of each restore before the model sees them, which tests the model.
    void falsifyRestores(Consumer<Map<Integer, Long>> change) {
        falsification = change;
    }

    /// Takes so many random steps. A failure lists all that have led to it.
    void run(int steps) {
        try {
            heal();
            for (int i = 0; i < steps; i++) {
                world.clock().addAndGet(random.nextInt(1, 8) * 1_000_000L);
                setStormy(s3 != null && random.nextInt(3) == 0);
                step();
            }
            heal();
            loseTheNewestSegment();
        } catch (IOException | RuntimeException | AssertionError e) {
            throw new AssertionError(String.join("\n", journal) + "\n" + e, e);
        }
    }

    private void step() throws IOException {
        int choice = random.nextInt(100);
        if (choice < 4 && hasBadClocks) {
            jumpClock();
        } else if (choice < 36) {
            work(primary);
        } else if (choice < 42) {
            runOther();
        } else if (choice < 47) {
            changeLeader();
        } else if (choice < 57) {
            changeSite();
        } else if (choice < 67) {
            readAsStandby(random.nextInt(1, 20));
        } else if (choice < 69) {
            heal();
        } else if (choice < 84) {
            useArchive();
        } else {
            useDamagedArchive();
        }
    }

    private void note(String what) {
        journal.add("%d: %s".formatted(world.clock().get(), what));
    }

    private void count(String outcome) {
        counts.merge(outcome, 1, Integer::sum);
    }

    private void setStormy(boolean isStormy) {
        hasHadStorm |= isStormy;
        if (s3 != null) {
            s3.setFaultRate(isStormy ? 0.06 : 0);
        }
    }

    private int s3Faults() {
        return s3 == null ? 0 : s3.faults();
    }

    /// Runs one of a cluster's tasks, and shows the model what it has written.
    private void observe(SimulatedCluster cluster, Action task) throws IOException {
        int faults = s3Faults();

        int firstOwn =
                cluster.status().timeline().isEmpty()
                        ? Objects.requireNonNull(firstSteps.get(cluster))
                        : cluster.history().lastStep() + 1;
        task.run();
        model.observe(
                new ArchiveModel.Run(cluster, firstOwn, world.clock().get(), s3Faults() > faults),
                TimeUnit.MICROSECONDS.convert(world.settings().retention()));
    }

    /// Commits and archives, in a random order.
    private void work(SimulatedCluster cluster) throws IOException {
        for (int left = random.nextInt(1, 7); left > 0; left--) {
            switch (random.nextInt(cluster.isFenced() ? 2 : 0, 5)) {
                case 0, 1 -> cluster.commit(random);
                case 2 -> observe(cluster, cluster::runMember);
                default -> observe(cluster, cluster::runLeader);
            }
        }
        var status = cluster.status();
        note(
                "%s works up to index %d %s"
                        .formatted(
                                status.timeline(),
                                cluster.history().last().index(),
                                status.failures().problem()));
        if (!hasHadStorm && damage.count() == 0) {
            assertThat(status.failures().problem())
                    .matches(cluster.equals(primary) ? "" : "|.* has claimed epoch .*");
        }
    }

    private void runOther() throws IOException {
        if (!others.isEmpty()) {
            work(others.getLast());
            if (random.nextBoolean()) {
                others.removeLast().close();
            }
        }
    }

    /// Sets the primary's clock hours or weeks wrong, or corrects it. The next site has the right
    /// time.
    private void jumpClock() {
        long hours = random.nextBoolean() ? random.nextInt(2, 5) : 400;
        long skew = primary.isSkewed() ? 0 : random.nextBoolean() ? hours : -hours;
        note("sets the clock %d hours off".formatted(skew));
        count("clock jumps");
        primary.jumpClock(TimeUnit.HOURS.toMicros(skew));
        model.distrustTimes();
    }

    private void changeLeader() {
        int loss = random.nextInt(6);
        note("elects another leader" + (loss < 2 ? ", which lacks the log" : ""));
        if (loss < 2) {
            primary.loseLog(loss == 0);
        }
        primary.elect();
    }

    /// Makes a streaming standby the primary, by a planned switch or with the loss of commits.
    private void changeSite() throws IOException {
        var next = standby == null ? primary.newStandby() : standby;
        long last = primary.history().last().index();
        boolean isPlanned = random.nextBoolean();
        next.pull(primary, isPlanned ? last : last - random.nextInt(6));
        if (isPlanned && next.history().last().index() == last) {
            primary.fence();
            next.pull(primary, last + 1);
            if (random.nextBoolean()) {
                primary.elect();
            }
            if (random.nextInt(4) > 0) {
                observe(primary, primary::runLeader);
            }
        }
        count(primary.isFenced() ? "switches" : "failovers");
        note("promotes a standby, " + (primary.isFenced() ? "as planned" : "by force"));
        standby = null;
        promote(next);
    }

    /// Promotes by force. The claim takes a way on which S3 does not fail.
    private void promote(SimulatedCluster next) throws IOException {
        var own = Epochs.of(next.store());
        var wanted =
                new EpochClaim(
                        own.number() + 1,
                        Epoch.Cause.PROMOTION,
                        world.clock().get(),
                        0,
                        next.id(),
                        "n0:2");
        try (var plain = ArchiveFiles.open("file://" + root, world.config().archive())) {
            var claim =
                    new EpochClaims(plain, next.id(), own)
                            .claimNext(wanted, EpochClaims.YieldTo.NOBODY);
            takeOver(next, () -> next.promote(claim));
        }
    }

    /// Replaces the primary, which sometimes goes on running.
    private void takeOver(SimulatedCluster next, Runnable firstEntry) throws IOException {
        if (random.nextInt(5) == 0) {
            others.add(primary);
        } else {
            primary.close();
        }
        if (standby != null) {
            standby.close();
        }
        firstSteps.putIfAbsent(next, next.history().lastStep() + 1);
        note("the new primary begins after index " + next.history().last().index());
        firstEntry.run();
        primary = next;
        standby = primary.newStandby();
        work(primary);
    }

    private void useDamagedArchive() throws IOException {
        int before = damage.count();
        for (int left = random.nextInt(1, 3); left > 0; left--) {
            note(damage.damageOne(random, model.newest().name, model::mayVanish));
        }
        if (random.nextInt(4) == 0) {
            useArchive();
            return;
        }
        // No cluster runs meanwhile, so the files can be put back.
        restoreSome();
        if (random.nextBoolean()) {
            var _ = tryPromotion();
        }
        damage.repairAfter(before);
        note("repairs the files");
    }

    private void useArchive() throws IOException {
        switch (random.nextInt(8)) {
            case 0 -> verify();
            case 1, 2 -> promoteFromArchive();
            case 3, 4 -> goOnFromRestore();
            default -> restoreSome();
        }
    }

    private void restoreSome() throws IOException {
        var _ = restore(null, RecoveryTarget.NEWEST);
        var _ = restoreAny();
    }

    private @Nullable Restored restoreAny() throws IOException {
        var all = model.written();
        var timeline = random.nextBoolean() ? model.newest() : all.get(random.nextInt(all.size()));
        var state = timeline.history.get(model.pickStep(timeline, random.nextDouble()));
        int shift = random.nextInt(-1, 2);
        var target =
                switch (random.nextInt(7)) {
                    case 0 -> RecoveryTarget.NEWEST;
                    case 1 -> RecoveryTarget.ofIndex(state.index());
                    case 2, 3 ->
                            new RecoveryTarget(
                                    RecoveryTarget.Kind.LSN, Math.max(0, state.lsn() + shift), "");
                    default ->
                            new RecoveryTarget(
                                    RecoveryTarget.Kind.TIME,
                                    state.realMicros() + (shift > 0 ? 900_000 : shift),
                                    "");
                };
        return restore(random.nextInt(3) == 0 || timeline.isTrial() ? timeline : null, target);
    }

    /// Restores, and has the model judge the result. Returns null after a refusal.
    private @Nullable Restored restore(@Nullable Timeline named, RecoveryTarget target) {
        note("restores %s (%d) of %s".formatted(target, target.value(), named));
        int faults = s3Faults();
        var image = world.newDirectory();
        try {
            var plan = RecoveryPlan.of(files, named == null ? null : named.name, target, this);
            ArchiveRestore.of(plan, this).writeTo(image);
        } catch (IOException e) {
            var cause = noteRefusal(FileErrors.of(e));
            if (s3Faults() == faults) {
                assertThat(model.mustRestore(named, target)).as("must restore").isFalse();
                assertThat(!model.hasOnlyBadContent(named, target) || damage.isNamedIn(cause))
                        .as("names the damaged file")
                        .isTrue();
            }
            count("refused restores");
            return null;
        }
        count(model.mustRestore(named, target) ? "required restores" : "other restores");
        return new Restored(image, model.check(named, target, restoredCopy(image)));
    }

    /// Takes the position and the digest from the report, because a new cluster moves on from them.
    private Copy restoredCopy(Path image) {
        note(lastSaid);
        var report = RESTORED.matcher(lastSaid);
        assertThat(report.matches()).isTrue();
        long lsn = RecoveryTarget.ofLsn(report.group(1)).value();
        try (var store = StateImage.openReadOnly(image)) {
            var rows = new HashMap<>(Copy.of(store).rows());
            falsification.accept(rows);
            return new Copy(
                    new Position(Long.parseLong(report.group(2)), 0, 0, lsn, 0),
                    rows,
                    HexFormat.fromHexDigitsToLong(report.group(3)));
        }
    }

    private String noteRefusal(@Nullable String cause) {
        note("refuses: " + cause);
        assertThat(cause).containsPattern(CAUSE);
        return String.valueOf(cause);
    }

    /// Starts a cluster from a restore: a trial, or the next primary.
    private void goOnFromRestore() throws IOException {
        var restored = restoreAny();
        if (restored == null) {
            return;
        }
        boolean isTrial = random.nextInt(3) == 0;
        long id = random.nextInt(4) == 0 ? primary.id() : random.nextInt(8, 1 << 20);
        if (id == primary.id()) {
            StateImage.beginOrigin(restored.image);
        }
        int firstOwn = restored.history.lastStep() + 1;
        var next = new SimulatedCluster(world, id, isTrial, restored.image, restored.history);
        firstSteps.put(next, firstOwn);
        count("restored clusters");
        if (isTrial) {
            next.elect();
            others.add(next);
            work(next);
        } else {
            takeOver(next, next::elect);
        }
    }

    /// Has the standby of the archive read. Only a promotion must notice that the reads fail.
    private void readAsStandby(int times) {
        try {
            if (archiveStandby == null) {
                archiveStandby =
                        new ArchiveStandby(files.url(), world.config().archive(), world.scratch());
            }
            archiveStandby.read(times, random.nextInt(1, 2_000));
            note("the archive's standby is at index " + archiveStandby.store().position().index());
            model.checkExisted(Copy.of(archiveStandby.store()));
        } catch (IOException e) {
            note("the archive's standby fails: " + e.getMessage());
        }
    }

    /// Asks whether the standby of the archive may be promoted without `--force`. Returns its
    /// history if so. If not, a new standby must do where a restore must.
    private @Nullable ModelHistory tryPromotion() {
        int faults = s3Faults();
        var history = askForPromotion();
        if (history == null) {
            dropArchiveStandby();
            history = askForPromotion();
        }
        if (history == null && s3Faults() == faults && damage.count() == 0) {
            assertThat(model.mustRestore(null, RecoveryTarget.NEWEST)).as("must promote").isFalse();
        }
        return history;
    }

    private @Nullable ModelHistory askForPromotion() {
        readAsStandby(Integer.MAX_VALUE);
        if (archiveStandby == null) {
            return null;
        }
        try (var archive = archiveStandby.open()) {
            var unread = PromotionSteps.findUnread(archive, archiveStandby.store(), false);
            if (unread.isEmpty()) {
                var followed = model.named(archive.followed().timeline().name());
                note("may promote the standby of " + followed);
                count("allowed promotions");
                return model.checkPromotion(followed, Copy.of(archiveStandby.store()));
            }
            var _ = noteRefusal(unread);
        } catch (IOException e) {
            var _ = noteRefusal(e.getMessage());
        }
        count("refused promotions");
        return null;
    }

    private void promoteFromArchive() throws IOException {
        var history = tryPromotion();
        if (history != null && archiveStandby != null) {
            var image = world.newDirectory();
            var _ = archiveStandby.store().writeCheckpoint(image);
            var next = new SimulatedCluster(world, archiveStandby.cluster(), false, image, history);
            next.keep(archiveStandby.pulled());
            dropArchiveStandby();
            promote(next);
        }
    }

    private void dropArchiveStandby() {
        if (archiveStandby != null) {
            archiveStandby.close();
            archiveStandby = null;
        }
    }

    /// Runs `archive verify`, which must not agree while the newest state cannot be restored.
    private void verify() {
        int faults = s3Faults();
        try {
            ArchiveVerification.runAll(files, null, world.newDirectory(), this);
        } catch (IOException e) {
            var _ = noteRefusal(FileErrors.of(e));
            if (s3Faults() == faults && damage.count() == 0) {
                assertThat(model.mustRestore(null, RecoveryTarget.NEWEST))
                        .as("must verify")
                        .isFalse();
            }
            return;
        }
        note("has verified the archive");
        count("verifications");
        setStormy(false);
        if (!lastSaid.contains("needs --timeline")) {
            assertThat(restore(null, RecoveryTarget.NEWEST)).as("a verified restore").isNotNull();
        }
    }

    /// Leaves the primary in peace, which must make its timeline restorable whatever was damaged.
    private void heal() throws IOException {
        note("lets the primary heal its archive");
        setStormy(false);
        primary.commit(random);
        int wanted = primary.history().lastStep();
        for (int round = 0; round < 3; round++) {
            // A new leader has no pause to wait for.
            primary.elect();
            observe(primary, primary::runLeader);
            observe(primary, primary::runMember);
            observe(primary, primary::runLeader);
            observe(primary, primary::runVerifier);
        }
        var restored = restore(model.named(primary.status().timeline()), RecoveryTarget.NEWEST);
        assertThat(restored == null ? -1 : restored.history.lastStep())
                .as("the step that a healed archive reaches")
                .isGreaterThanOrEqualTo(wanted);
    }

    /// Ends each life with the damage that is hardest to notice.
    private void loseTheNewestSegment() throws IOException {
        primary.commit(random);
        observe(primary, primary::runLeader);
        var name = primary.status().timeline() + "/" + primary.status().log().last();
        note(damage.delete(name));
        var _ = restore(null, RecoveryTarget.NEWEST);
        var _ = tryPromotion();
    }

    @Override
    public TransferMonitor begin(String phase, long bytes) {
        return TransferMonitor.NONE;
    }

    @Override
    public void say(String line) {
        lastSaid = line;
    }

    @Override
    public void close() {
        others.forEach(SimulatedCluster::close);
        primary.close();
        if (standby != null) {
            standby.close();
        }
        dropArchiveStandby();
        files.close();
        if (s3 != null) {
            s3.close();
        }
    }
}
