package dev.mainstay.server.packaging;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Manifest;

/// The build's step that removes the signatures from its copies of libraries. The class cache holds
/// no class of a signed jar, and the JVM would check the whole signature at every start. That
/// doubles the start of a node with TLS, where Netty loads Bouncy Castle.
public final class UnsignJars {

    private UnsignJars() {}

    /// Takes the paths of the jars. A jar without a signature is not written.
    public static void main(String[] jars) throws IOException {
        for (var jar : jars) {
            unsign(Path.of(jar));
        }
    }

    private static void unsign(Path jar) throws IOException {
        // Closing writes a new file and renames it, so a running node keeps the old one.
        try (var archive = FileSystems.newFileSystem(jar)) {
            var folder = archive.getPath("META-INF");
            if (Files.isDirectory(folder) && deleteSignatures(folder)) {
                deleteDigests(folder.resolve("MANIFEST.MF"));
            }
        }
    }

    private static boolean deleteSignatures(Path folder) throws IOException {
        boolean wasSigned = false;
        try (var files = Files.newDirectoryStream(folder, "*.{SF,DSA,RSA,EC}")) {
            for (var file : files) {
                Files.delete(file);
                wasSigned = true;
            }
        }
        return wasSigned;
    }

    private static void deleteDigests(Path file) throws IOException {
        Manifest manifest;
        try (var in = Files.newInputStream(file)) {
            manifest = new Manifest(in);
        }
        manifest.getEntries().keySet().removeIf(name -> !name.endsWith("/"));
        try (var out = Files.newOutputStream(file)) {
            manifest.write(out);
        }
    }
}
