package dev.mainstay.server.packaging;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/// The step of `bin/package` that makes the archive small. It removes the native libraries of other
/// systems from the jars. It also stores their files uncompressed, because the archive compresses
/// them better together than a jar does one by one.
public final class RepackJars {

    private static final Pattern NATIVE = Pattern.compile("\\.(so|jnilib|dylib|dll)$");

    private RepackJars() {}

    /// Takes a regular expression that occurs in the names of the native libraries to keep, and
    /// then the paths of the jars.
    public static void main(String[] arguments) throws IOException {
        var kept = Pattern.compile(arguments[0]);
        for (int i = 1; i < arguments.length; i++) {
            repack(Path.of(arguments[i]), kept);
        }
    }

    private static void repack(Path jar, Pattern kept) throws IOException {
        var copy = Path.of(jar + ".new");
        try (var in = new ZipFile(jar.toFile());
                var out =
                        new ZipOutputStream(
                                new BufferedOutputStream(Files.newOutputStream(copy)))) {
            for (var entry : Collections.list(in.entries())) {
                var name = entry.getName();
                if (!NATIVE.matcher(name).find() || kept.matcher(name).find()) {
                    out.putNextEntry(stored(entry));
                    try (var content = in.getInputStream(entry)) {
                        content.transferTo(out);
                    }
                }
            }
        }
        Files.move(copy, jar, StandardCopyOption.REPLACE_EXISTING);
    }

    private static ZipEntry stored(ZipEntry entry) {
        var stored = new ZipEntry(entry.getName());
        stored.setMethod(ZipEntry.STORED);
        stored.setSize(entry.getSize());
        stored.setCrc(entry.getCrc());
        stored.setTime(entry.getTime());
        return stored;
    }
}
