package dev.mainstay.server.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// The revocations of the cluster's own authority: one signed list per certificate, in a file named
/// after its serial number. Files are only ever added, so several processes may write at once.
public record RevokedFolder(Path path) {

    private static final Pattern NAME = Pattern.compile("[0-9a-f]{1,40}\\.crl");

    List<Path> files() throws IOException {
        return names().stream().map(path::resolve).toList();
    }

    public List<String> names() throws IOException {
        if (!Files.exists(path)) {
            return List.of();
        }
        try (var files = Files.list(path)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(NAME.asMatchPredicate())
                    .sorted()
                    .toList();
        }
    }

    /// @throws IOException also if the file is not a revocation list
    public byte[] read(String name) throws IOException {
        var _ = Revocations.lists(path.resolve(name));
        return PemFiles.read(path.resolve(name));
    }

    public void write(String name, byte[] list) throws IOException {
        if (!NAME.matcher(name).matches()) {
            throw new IOException("no name for a list of revoked certificates: " + name);
        }
        PemFiles.writeAtomically(path, name, list);
    }
}
