package dev.mainstay.server.node.formats;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.recovery.ArchiveRestore;
import dev.mainstay.server.archive.recovery.ArchiveVerification;
import dev.mainstay.server.archive.recovery.RecoveryPlan;
import dev.mainstay.server.archive.recovery.RecoveryProgress;
import dev.mainstay.server.archive.recovery.RecoveryTarget;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.server.backup.InitialState;
import dev.mainstay.server.config.MemberAddresses;
import dev.mainstay.server.node.InProcessNode;
import dev.mainstay.server.restore.ClusterSeeding;
import dev.mainstay.support.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;

/// The backup, the archive and the answers that `/formats/make` has stored for a format.
record ReleasedFiles(int format, Path folder, InProcessNode node) implements RecoveryProgress {

    @Override
    public TransferMonitor begin(String phase, long bytes) {
        return TransferMonitor.NONE;
    }

    @Override
    public void say(String line) {}

    void restoreBackup() throws Exception {
        OldData.unpack("/formats/" + format + "/backup.zip", folder);
        restore(InitialState.ofBackup(folder.resolve("backup")));
    }

    /// Verifies the archive, and restores it to a point in its log.
    void restoreArchive() throws Exception {
        var archive = folder.resolve("archive");
        OldData.unpack("/formats/" + format + "/archive.zip", archive);
        try (var files = ArchiveFiles.open("file://" + archive, node.config().archive())) {
            var timeline = new ArchiveFolder(files, archive.toFile().list()[0]);
            new ArchiveVerification(timeline, folder.resolve("scratch"), this).run();
            var target = RecoveryTarget.ofName("before the mistake");
            restore(ArchiveRestore.checked(RecoveryPlan.of(files, null, target, this), this));
        }
    }

    private void restore(InitialState state) throws Exception {
        try (var seeding = new ClusterSeeding(node.config().directory())) {
            state.writeTo(seeding.image());
            var self = MemberAddresses.member(node.id(), node.config());
            seeding.finish(new Bootstrap(node.id(), 1, List.of(self)));
        }
    }

    Connection connect(String database) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:%d/%s?user=postgres&preferQueryMode=simple"
                        .formatted(node.config().listen().sqlPort(), database));
    }

    private List<String> lines(String file) throws IOException {
        try (var in = ReleasedFiles.class.getResourceAsStream("/formats/" + format + "/" + file)) {
            return new String(in.readAllBytes(), UTF_8).lines().toList();
        }
    }

    /// Compares the answers with the release's, before and after the intents are folded.
    void checkAnswers(Connection connection, boolean isRestored) throws Exception {
        OldData.checkVersion(connection);
        if (isRestored) {
            // A restored slot waits until somebody confirms its consumer's position.
            var _ =
                    OldData.ask(
                            connection,
                            "select pg_replication_slot_advance(slot_name, confirmed_flush_lsn)"
                                    + " from pg_replication_slots");
        }
        checkAnswers(connection);
        Await.until("the intents are folded", this::isFolded);
        checkAnswers(connection);
    }

    private void checkAnswers(Connection connection) throws Exception {
        var queries = lines("queries.sql");
        var recorded = lines("answers.txt");
        for (var query : queries) {
            var expected =
                    recorded.stream()
                            .skip(recorded.indexOf(query) + 1L)
                            .takeWhile(line -> !queries.contains(line))
                            .toList();
            assertThat(OldData.ask(connection, query)).as(query).isNotEmpty().isEqualTo(expected);
        }
    }

    private boolean isFolded() {
        var page = "http://127.0.0.1:%d/metrics".formatted(node.config().listen().httpPort());
        try (var in = URI.create(page).toURL().openStream()) {
            return new String(in.readAllBytes(), UTF_8)
                    .contains("\nmainstay_store_unfolded_transactions 0");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
