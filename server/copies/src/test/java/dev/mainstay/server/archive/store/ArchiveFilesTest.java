package dev.mainstay.server.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.mainstay.server.config.ArchiveAccess;
import dev.mainstay.server.config.ArchiveAccess.Role;
import dev.mainstay.server.config.SavedAs;
import dev.mainstay.support.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveFilesTest {
    private static final byte[] TEXT = "a secret row, ".repeat(20).getBytes(StandardCharsets.UTF_8);

    @TempDir private Path folder;

    private ArchiveFiles open(@Nullable String key) throws IOException {
        var file =
                key == null
                        ? null
                        : Files.writeString(folder.resolve("key"), key.repeat(32) + "\n");
        return ArchiveFiles.open(
                "file://" + folder + "/archive",
                new ArchiveAccess(file, false, null, null, null, null, Role.NONE));
    }

    /// Version 0.3 wrote each resource as `t/timeline`, with a key of 32 letters k that was saved
    /// in the named way. Its content is the name that 0.3 gave to empty content.
    @Test
    void aTimelineWhoseKeyHadAnEditorsBytes_opensWithEachCopyOfTheKey_andGoesOn()
            throws IOException {
        var timeline = Files.createDirectories(folder.resolve("archive/t"));
        var access =
                new ArchiveAccess(folder.resolve("key"), false, null, null, null, null, Role.NONE);
        for (var written : List.of(SavedAs.BYTE_ORDER_MARK, SavedAs.POWERSHELL)) {
            try (var in = getClass().getResourceAsStream("/formats/3-keys/" + written)) {
                Files.write(timeline.resolve("timeline"), in.readAllBytes());
            }
            for (var copy : SavedAs.values()) {
                copy.write(folder.resolve("key"), "k".repeat(32) + "\n");
                try (var files = ArchiveFiles.open("file://" + folder + "/archive", access)) {
                    files.write("t/next", out -> out.write(TEXT));
                    files.write("new/timeline", _ -> {});

                    assertThat(read(files, "t/timeline"))
                            .asString(StandardCharsets.UTF_8)
                            .isEqualTo(files.nameOf("t", _ -> {}));
                    assertThat(read(files, "t/next")).isEqualTo(TEXT);
                    assertThat(fingerprint("t/next"))
                            .isEqualTo(fingerprint("t/timeline"))
                            .isNotEqualTo(fingerprint("new/timeline"));
                }
            }
            assertThatThrownBy(() -> read(open("x"), "t/next")).hasMessageContaining("another key");
        }
    }

    /// Opening a named pipe without a writer hangs like a call to a dead mount.
    @Test
    void aReadThatHangs_failsAllReadsOfTheDirectory_untilItEnds() throws Exception {
        var pipe = folder.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
        Files.writeString(folder.resolve("file"), "text");
        var url = "file://" + folder;
        try (var files = ArchiveFiles.open(url, ArchiveAccess.DEFAULT, Duration.ofSeconds(1));
                var other = ArchiveFiles.openWithTimeout(url, ArchiveAccess.DEFAULT)) {
            assertThatThrownBy(() -> files.readText("pipe"))
                    .hasMessageEndingWith("does not answer");
            assertThatThrownBy(other::folders).hasMessageEndingWith("does not answer");

            Files.newOutputStream(pipe).close();

            Await.until("the directory answers", () -> catchThrowable(other::folders) == null);
            assertThat(other.readText("file")).isEqualTo("text");
            assertThatThrownBy(() -> other.readText("none"))
                    .isInstanceOf(NoSuchFileException.class);
        }
    }

    private long fingerprint(String name) throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(folder.resolve("archive/" + name))).getLong(4);
    }

    static byte[] read(ArchiveFiles files, String name) throws IOException {
        try (var in = files.read(name, TransferMonitor.NONE)) {
            return in.readAllBytes();
        }
    }

    static byte[] random(int bytes) {
        var content = new byte[bytes];
        new Random(bytes).nextBytes(content);
        return content;
    }

    @Test
    void filesOfAnySize_comeBack_withAndWithoutAKey() throws IOException {
        for (var key : Arrays.asList(null, "k")) {
            for (int size :
                    List.of(0, 1, ChunkOutput.CHUNK_BYTES, 5 * ChunkOutput.CHUNK_BYTES + 7)) {
                var files = open(key);
                files.write("t/f", out -> out.write(random(size)));

                assertThat(read(files, "t/f")).isEqualTo(random(size));
            }
        }
    }

    @Test
    void everyChangedByte_everyCut_andANewName_areNoticed() throws IOException {
        for (var key : Arrays.asList(null, "k")) {
            var files = open(key);
            files.write("t/f", out -> out.write(TEXT));
            var path = folder.resolve("archive/t/f");
            var stored = Files.readAllBytes(path);
            assertThat(stored.length).as("compressed").isLessThan(TEXT.length / 2);
            var variants = new ArrayList<byte[]>();
            for (int i = 0; i < stored.length; i++) {
                var changed = stored.clone();
                changed[i] ^= (byte) 0x80;
                variants.add(changed);
                variants.add(Arrays.copyOf(stored, i));
            }
            variants.add(Arrays.copyOf(stored, stored.length + 1));
            for (var variant : variants) {
                Files.write(path, variant);
                assertThatThrownBy(() -> files.check("t/f", TransferMonitor.NONE))
                        .isInstanceOf(DamagedFileException.class)
                        .hasMessageContaining(path.toString());
            }
            Files.write(folder.resolve("archive/t/g"), stored);
            assertThatThrownBy(() -> read(files, "t/g")).isInstanceOf(DamagedFileException.class);
        }
    }

    @Test
    void anEncryptedFile_revealsNothing_andNeedsItsKey() throws IOException {
        open("k").write("t/secret", out -> out.write(TEXT));
        open(null).write("t/plain", out -> out.write(TEXT));

        assertThat(Files.readString(folder.resolve("archive/t/plain"), StandardCharsets.ISO_8859_1))
                .contains("secret row");
        assertThat(
                        Files.readString(
                                folder.resolve("archive/t/secret"), StandardCharsets.ISO_8859_1))
                .doesNotContain("secret row");
        assertThat(open("k").nameOf("t", out -> out.write(TEXT)))
                .isNotEqualTo(open(null).nameOf("t", out -> out.write(TEXT)));
        assertThatThrownBy(() -> read(open(null), "t/secret"))
                .hasMessageContaining("archive.key_file is not set");
        assertThatThrownBy(() -> read(open("other"), "t/secret"))
                .hasMessageContaining("another key");
        assertThatThrownBy(() -> read(open("k"), "t/plain"))
                .hasMessageContaining("is not encrypted");
        assertThatThrownBy(() -> open("")).hasMessageContaining("fewer than 32 characters");
    }

    @Test
    void aFileWithRightChecksums_butOtherContentThanItsNameSays_isNoticed() throws IOException {
        for (var key : Arrays.asList(null, "k")) {
            var files = open(key);
            var name = "t/" + files.nameOf("t", out -> out.write(TEXT));
            files.write(name, out -> out.write(TEXT));
            files.checkContent(name, TransferMonitor.NONE);
            files.write(name, out -> out.write(random(TEXT.length)));

            assertThatThrownBy(() -> files.checkContent(name, TransferMonitor.NONE))
                    .isInstanceOf(DamagedFileException.class);
        }
    }

    @Test
    void noWrite_createsATimelineThatHasVanished() throws IOException {
        assertThatThrownBy(() -> open(null).write("t/log/1", _ -> {}))
                .hasMessageStartingWith("there is no directory");

        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aDirectory_belowAMountPointThatIsNotMounted_isRefused() throws IOException {
        var share = Files.createDirectory(folder.toRealPath().resolve("the share"));
        var link = Files.createSymbolicLink(folder.resolve("link"), share);
        var line = "nas:/db " + share.toString().replace(" ", "\\040") + " nfs defaults 0 0";
        var fstab = Files.write(folder.resolve("fstab"), List.of("", "#x " + folder + " y", line));
        var mounts = Files.writeString(folder.resolve("mounts"), "/dev/a / ext4 rw 0 0");
        var units = Files.createDirectory(folder.resolve("units"));
        var table = new MountTable(fstab, units, mounts);

        for (var directory : List.of(share, share.resolve("a/b"), link.resolve("a"))) {
            assertThatThrownBy(() -> table.requireMounted(directory))
                    .hasMessageStartingWith(share + " is not mounted");
        }
        table.requireMounted(folder.resolve("the shared"));
        Files.writeString(mounts, line);
        table.requireMounted(link.resolve("a"));

        var other = share.resolveSibling("other");
        var unit =
                Files.writeString(units.resolve("other.mount"), "[Mount]\nWhere=" + other + "\n");
        assertThat(table.risk(other.resolve("a"), share))
                .isEqualTo("%s is not mounted, although %s lists it", other, unit);
    }

    @Test
    void aDirectory_inAContainersOwnLayer_isARisk_unlessTheDataAreThereToo() throws IOException {
        var volume = Files.createDirectory(folder.toRealPath().resolve("volume"));
        var mounts =
                Files.write(
                        folder.resolve("mounts"),
                        List.of("overlay / overlay rw 0 0", "/dev/a " + volume + " ext4 rw 0 0"));
        var table = new MountTable(folder.resolve("none"), folder.resolve("none"), mounts);

        assertThat(table.risk(folder.resolve("archive"), volume)).contains("of type overlay");
        assertThat(table.risk(folder.resolve("archive"), folder.resolve("data"))).isEmpty();
        assertThat(table.risk(volume.resolve("archive"), volume.resolve("data"))).isEmpty();
    }

    @Test
    void aDirectory_isCreated_butNotItsParent() throws IOException {
        assertThatThrownBy(() -> begin("bakup/db")).hasMessageContaining("mount or create it");
        assertThatThrownBy(() -> ArchiveFiles.checkDirectory(folder.resolve("bakup/db")))
                .hasMessageContaining("mount or create it");
        assertThat(folder.resolve("bakup")).doesNotExist();

        ArchiveFiles.checkDirectory(folder.resolve("backups"));
        assertThat(begin("backups")).isEmpty();
    }

    /// Begins a timeline, and returns the archive's risk.
    private String begin(String directory) throws IOException {
        try (var files =
                ArchiveFiles.open("file://" + folder.resolve(directory), ArchiveAccess.DEFAULT)) {
            files.write("t/" + ArchiveFiles.MARKER, _ -> {});
            assertThat(files.folders()).containsExactly("t");
            return files.risk(folder);
        }
    }

    @Test
    void aWriterThatFails_leavesNothing() throws IOException {
        var files = open(null);

        assertThatThrownBy(() ->
                        files.write(
                                "t/f",
                                out -> {
                                    out.write(random(1 << 20));
                                    throw new IOException("the log is gone");
                                }))
                .hasMessage("the log is gone");

        try (var left = Files.walk(folder.resolve("archive"))) {
            assertThat(left.filter(Files::isRegularFile)).isEmpty();
        }
    }
}
