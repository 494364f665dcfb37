package dev.mainstay.server.security;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/// An authority and the certificates that it signs, as PEM files in a folder: `ca.crt`, and for
/// each name a `.crt` and a `.key`. All are for 127.0.0.1.
public final class Certificates {

    private static final String PASSWORD = "secret";

    private final Path folder;
    private final Path store;

    public Certificates(Path folder) {
        this.folder = folder;
        if (!folder.toFile().isDirectory() && !folder.toFile().mkdirs()) {
            throw new IllegalStateException("cannot make " + folder);
        }
        this.store = folder.resolve("store.p12");
        make("ca", List.of("-ext", "bc:c"));
    }

    /// Signed by the authority.
    public Tls.Pems issue(String name) {
        make(name, List.of("-signer", "ca", "-ext", "san=ip:127.0.0.1,dns:localhost"));
        return new Tls.Pems(file(name + ".crt"), file(name + ".key"), file("ca.crt"));
    }

    public Path file(String name) {
        return folder.resolve(name);
    }

    private void make(String name, List<String> options) {
        var command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "keytool")
                                        .toString(),
                                "-J-XX:TieredStopAtLevel=1",
                                "-J-XX:+UseSerialGC",
                                "-genkeypair",
                                "-keystore",
                                store.toString(),
                                "-storepass",
                                PASSWORD,
                                "-alias",
                                name,
                                "-dname",
                                "CN=" + name,
                                "-keyalg",
                                "EC"));
        command.addAll(options);
        try {
            var tool = new ProcessBuilder(command).redirectErrorStream(true).start();
            var said = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (tool.waitFor() != 0) {
                throw new IllegalStateException(said);
            }
            write(name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (GeneralSecurityException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void write(String name) throws IOException, GeneralSecurityException {
        var keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
        var key = keys.getKey(name, PASSWORD.toCharArray());
        Files.writeString(
                file(name + ".crt"), pem("CERTIFICATE", keys.getCertificate(name).getEncoded()));
        Files.writeString(file(name + ".key"), pem("PRIVATE KEY", key.getEncoded()));
    }

    private static String pem(String type, byte[] content) {
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
                .formatted(type, Base64.getMimeEncoder().encodeToString(content), type);
    }
}
