package dev.mainstay.server.archive.store;

import static dev.mainstay.server.archive.store.ArchiveFilesTest.random;
import static dev.mainstay.server.archive.store.ArchiveFilesTest.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.server.config.ArchiveAccess;
import dev.mainstay.server.config.ArchiveAccess.Role;
import dev.mainstay.server.config.SavedAs;
import dev.mainstay.support.S3Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class S3StoreTest {
    @TempDir private Path folder;

    private static ArchiveFiles open(String url, S3Server server, Path credentials)
            throws IOException {
        return ArchiveFiles.open(
                url,
                new ArchiveAccess(
                        null, false, server.endpoint(), null, null, credentials, Role.NONE));
    }

    @Test
    void aRealServer_storesListsAndDeletes_andItsRefusalsNameNoCredentials() throws Exception {
        var server = new S3Server(folder);
        try (var files = open("s3://bucket/some/prefix", server, server.credentials())) {
            try (server) {
                storesListsAndDeletes(files);
                refuses(server);
            }
            assertThatThrownBy(files::folders)
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("s3://bucket/some/prefix");
        }
    }

    private static void storesListsAndDeletes(ArchiveFiles files) throws IOException {
        var large = random(S3Upload.PART_BYTES + 1_000);
        files.write("t/files/large", out -> out.write(large));
        for (var name : List.of("2", "1", "3")) {
            files.write("t/log/" + name, out -> out.write(random(100)));
        }
        assertThatThrownBy(() ->
                        files.write(
                                "t/files/failed",
                                out -> {
                                    out.write(random(S3Upload.PART_BYTES + (1 << 20)));
                                    throw new IOException("the log is gone");
                                }))
                .hasMessage("the log is gone");
        files.delete("t/log/3");
        files.delete("t/log/never");
        files.deleteUnfinished("t");

        assertThat(Arrays.mismatch(read(files, "t/files/large"), large)).isEqualTo(-1);
        assertThat(files.folders()).containsExactly("t");
        assertThat(files.list("t/files", "").keySet()).containsExactly("large");
        assertThat(files.list("t/log", "").keySet()).containsExactly("1", "2");
        assertThat(files.list("t/log", "1").keySet()).containsExactly("2");
        assertThat(files.list("t/none", "")).isEmpty();
        files.createText("t/claim", "first");
        files.createText("t/claim", "second");
        assertThat(files.readText("t/claim")).isEqualTo("first");
        assertThatThrownBy(() -> read(files, "t/log/3")).isInstanceOf(NoSuchFileException.class);
    }

    private void refuses(S3Server server) throws IOException {
        var wrong =
                Files.write(
                        folder.resolve("wrong"),
                        List.of(
                                "AWS_ACCESS_KEY_ID=" + S3Server.KEY_ID,
                                "AWS_SECRET_ACCESS_KEY=guessed"));
        try (var files = open("s3://bucket", server, wrong)) {
            assertThatThrownBy(() -> files.write("t/f", _ -> {}))
                    .hasMessage("s3://bucket/t/f: the server answers 403 SignatureDoesNotMatch");
        }
        var quoted =
                Files.readString(server.credentials()).replaceAll("= *(\\S+)", "= '$1' # ours");
        var saved = SavedAs.BYTE_ORDER_MARK.write(folder.resolve("saved"), quoted);
        try (var files = open("s3://bucket/some/prefix", server, saved)) {
            assertThat(files.folders()).containsExactly("t");
        }
        try (var files = open("s3://absent", server, server.credentials())) {
            assertThatThrownBy(files::folders).hasMessageEndingWith("404 NoSuchBucket");
        }
        var anonymous =
                new ArchiveAccess(null, false, server.endpoint(), null, null, null, Role.NONE);
        assertThatThrownBy(() -> S3Store.open("bucket", "", anonymous, Map.of()))
                .hasMessageContaining("there are no credentials");
        var environment =
                Map.of(
                        "AWS_ACCESS_KEY_ID",
                        S3Server.KEY_ID,
                        "AWS_SECRET_ACCESS_KEY",
                        S3Server.SECRET,
                        "AWS_ENDPOINT_URL",
                        server.endpoint());
        try (var store = S3Store.open("bucket", "", ArchiveAccess.DEFAULT, environment)) {
            assertThat(store.folders()).containsExactly("some");
        }
    }
}
