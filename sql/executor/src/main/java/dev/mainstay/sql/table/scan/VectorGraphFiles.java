package dev.mainstay.sql.table.scan;

import dev.mainstay.sql.index.VectorGraph;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/// Keeps the linked vectors of each graph in a file, so that a node need not link them again after
/// a restart. For one thread at a time.
///
/// A file names no row and no revision, so it cannot be wrong for the store, however old it is. It
/// is not synced: it ends with a checksum, and a damaged file counts as missing.
///
/// @param reserveBytes the space that the files leave free on the disk
public record VectorGraphFiles(Path directory, long reserveBytes) {

    /// Part of each file's name, so that the files of another layout are deleted unread.
    private static final int VERSION = 1;

    private static final int BUFFER_BYTES = 64 << 10;

    /// The CRC-32C of any bytes that end with their own CRC-32C in little-endian order.
    private static final long CHECKSUM_RESIDUE = 0x48674BC7L;

    private Path file(VectorGraphs.Definition of) {
        return directory.resolve(
                "%s-%s-%s-%s.%s"
                        .formatted(
                                of.storage(),
                                of.operatorClass(),
                                of.neighbours(),
                                of.buildBreadth(),
                                VERSION));
    }

    /// Returns a graph without entries, or null if no sound file fits into `bytesMax` of the heap.
    @Nullable VectorGraph read(VectorGraphs.Definition definition, long bytesMax) {
        try (var whole =
                        new CheckedInputStream(
                                Files.newInputStream(file(definition)), new CRC32C());
                var in =
                        new DataInputStream(
                                new BufferedInputStream(
                                        Files.newInputStream(file(definition)), BUFFER_BYTES))) {
            whole.transferTo(OutputStream.nullOutputStream());
            var graph = definition.newGraph();
            return whole.getChecksum().getValue() == CHECKSUM_RESIDUE && graph.read(in, bytesMax)
                    ? graph
                    : null;
        } catch (IOException _) {
            return null;
        }
    }

    /// Replaces the file of a graph, unless the disk is short of space.
    void write(VectorGraphs.Definition definition, VectorGraph graph) {
        var draft = directory.resolve("draft");
        try {
            Files.createDirectories(directory);
            if (directory.toFile().getUsableSpace() - 2 * graph.bytes() < reserveBytes) {
                return;
            }
            try (var checked =
                    new CheckedOutputStream(Files.newOutputStream(draft), new CRC32C())) {
                var out = new DataOutputStream(new BufferedOutputStream(checked, BUFFER_BYTES));
                graph.write(out);
                out.flush();
                out.writeInt(Integer.reverseBytes((int) checked.getChecksum().getValue()));
                out.flush();
            }
            Files.move(draft, file(definition), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            var _ = draft.toFile().delete();
        }
    }

    void delete(VectorGraphs.Definition definition) {
        var _ = file(definition).toFile().delete();
    }

    /// Deletes all files but those of these graphs.
    public void retain(List<VectorGraphs.Definition> definitions) {
        var kept = definitions.stream().map(this::file).collect(Collectors.toSet());
        for (var name : Objects.requireNonNullElse(directory.toFile().list(), new String[0])) {
            if (!kept.contains(directory.resolve(name))) {
                var _ = directory.resolve(name).toFile().delete();
            }
        }
    }
}
