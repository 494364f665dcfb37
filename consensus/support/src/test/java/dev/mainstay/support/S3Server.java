package dev.mainstay.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// S3Proxy in a process of its own, on a loopback port, with one bucket in a folder. The build
/// copies its jar to `target/s3proxy` of the module `server`.
public final class S3Server implements AutoCloseable {
    public static final String BUCKET = "bucket";
    public static final String KEY_ID = "test-key-id";
    public static final String SECRET = "test-secret";

    private final Process process;
    private final int port;
    private final Path credentials;

    public S3Server(Path folder) throws Exception {
        port = FreePorts.one();
        credentials =
                Files.write(
                        folder.resolve("credentials"),
                        List.of(
                                "[default]",
                                "aws_access_key_id = " + KEY_ID,
                                "aws_secret_access_key = " + SECRET,
                                "[other]",
                                "aws_secret_access_key = wrong"));
        Files.createDirectories(folder.resolve("s3").resolve(BUCKET));
        var properties =
                Files.write(
                        folder.resolve("s3proxy.conf"),
                        List.of(
                                "s3proxy.endpoint=" + endpoint(),
                                "s3proxy.authorization=aws-v2-or-v4",
                                "s3proxy.identity=" + KEY_ID,
                                "s3proxy.credential=" + SECRET,
                                "jclouds.provider=filesystem",
                                "jclouds.identity=" + KEY_ID,
                                "jclouds.credential=" + SECRET,
                                "jclouds.filesystem.basedir=" + folder.resolve("s3")));
        var journal = folder.resolve("s3proxy.log");
        process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-Xmx256m",
                                "-jar",
                                System.getProperty("mainstay.home")
                                        + "/server/copies/target/s3proxy/s3proxy.jar",
                                "--properties",
                                properties.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(journal.toFile())
                        .start();
        try {
            Await.until("S3Proxy listens", () -> !process.isAlive() || isListening());
            assertThat(process.isAlive()).as(Files.readString(journal)).isTrue();
        } catch (AssertionError e) {
            close();
            throw e;
        }
    }

    private boolean isListening() {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    public String endpoint() {
        return "http://127.0.0.1:" + port;
    }

    public long pid() {
        return process.pid();
    }

    public Path credentials() {
        return credentials;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
