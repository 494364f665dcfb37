package dev.mainstay.server.archive;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Flips bytes in the files of an archive, cuts files off and deletes them, and remembers which.
final class ArchiveDamage {

    private static final List<String> KINDS =
            List.of(
                    "/log/",
                    "/log/",
                    "/log/",
                    "/files/",
                    "/base/",
                    "/history/",
                    "/history/",
                    "/idle/",
                    "/gaps/",
                    "/timeline");

    private final Path root;
    private final List<Damage> damages = new ArrayList<>();

    /// @param bytes null if the file was deleted
    private record Damage(String name, byte[] original, byte @Nullable [] bytes) {}

    ArchiveDamage(Path root) {
        this.root = root;
    }

    /// Returns the names of the archive's files, in order.
    static List<String> files(Path root) throws IOException {
        if (!Files.exists(root)) {
            return List.of();
        }
        try (var files = Files.walk(root)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> root.relativize(file).toString())
                    .sorted()
                    .toList();
        }
    }

    /// Damages a file of a random kind, often the newest in `timeline`, and says what it has done.
    String damageOne(Random random, String timeline, Predicate<String> mayVanish)
            throws IOException {
        var kind =
                (random.nextInt(3) == 0 ? "" : timeline) + KINDS.get(random.nextInt(KINDS.size()));
        var names =
                files(root).stream()
                        .filter(name -> name.contains(kind) && !isDamaged(name))
                        .toList();
        double place = random.nextBoolean() ? random.nextDouble() : 0.9999;
        double offset = random.nextDouble();
        int way = random.nextInt(4);
        if (names.isEmpty()) {
            return "nothing";
        }
        var name = names.get((int) (place * names.size()));
        if (way >= 2 && mayVanish.test(name)) {
            return delete(name);
        }
        var original = Files.readAllBytes(root.resolve(name));
        int at = (int) (offset * original.length);
        var bytes = Arrays.copyOf(original, way == 0 ? at : original.length);
        if (way != 0) {
            bytes[at] ^= (byte) (1 << (at % 8));
        }
        Files.write(root.resolve(name), bytes);
        damages.add(new Damage(name, original, bytes));
        return "%s %s at byte %d".formatted(way == 0 ? "cuts off" : "flips", name, at);
    }

    /// Deletes a file, and says so.
    String delete(String name) throws IOException {
        damages.add(new Damage(name, Files.readAllBytes(root.resolve(name)), null));
        Files.delete(root.resolve(name));
        return "deletes " + name;
    }

    int count() {
        return damages.size();
    }

    /// Repairs all but the first `count` damages.
    void repairAfter(int count) throws IOException {
        while (damages.size() > count) {
            var damage = damages.removeLast();
            Files.write(root.resolve(damage.name), damage.original);
        }
    }

    /// Returns whether a file was damaged, and has not been uploaded again since.
    boolean isDamaged(String name) {
        var file = root.resolve(name);
        try {
            for (var damage : damages) {
                if (damage.name.equals(name)
                        && (!Files.exists(file)
                                || Arrays.equals(Files.readAllBytes(file), damage.bytes))) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns whether a file was deleted whose name contains `part`.
    boolean hasDeleted(String part) {
        return damages.stream()
                .anyMatch(damage -> damage.bytes == null && damage.name.contains(part));
    }

    /// Returns whether a text names one of the damaged files.
    boolean isNamedIn(String text) {
        return damages.stream().anyMatch(damage -> text.contains(damage.name));
    }
}
