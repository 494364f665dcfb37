package dev.mainstay.jepsen.torture;

import dev.mainstay.jepsen.cluster.ArchiveFolder;
import dev.mainstay.jepsen.disk.EmulatedDevices;
import dev.mainstay.jepsen.nemesis.Arena;
import dev.mainstay.jepsen.nemesis.Clocks;
import dev.mainstay.jepsen.nemesis.Disks;
import dev.mainstay.jepsen.nemesis.Links;
import dev.mainstay.jepsen.nemesis.Nemesis;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Optional;

/// Stands in for the cluster that could be started on this machine, so that nemeses can report
/// their obstacles without one.
final class DryRunArena {

    private DryRunArena() {}

    static Optional<String> obstacle(Nemesis nemesis, int nodes, int cascading) {
        return nemesis.obstacle(of(nodes, cascading, EmulatedDevices.obstacle().isEmpty()));
    }

    /// Returns the reason why disks and clocks cannot be emulated, or empty if they can.
    static Optional<String> withoutEmulation() {
        return EmulatedDevices.obstacle();
    }

    private static Arena of(int nodes, int cascading, boolean hasEmulation) {
        return imagined(
                Arena.class,
                method ->
                        switch (method) {
                            case "size" -> nodes + cascading;
                            case "voters" -> nodes;
                            case "archive" -> Optional.of(new ArchiveFolder(Path.of("archive")));
                            case "hasProcesses" -> true;
                            case "links" ->
                                    Optional.of(imagined(Links.class, DryRunArena::ofRelays));
                            case "disks" -> only(hasEmulation, Disks.class);
                            case "clocks" -> only(hasEmulation, Clocks.class);
                            default -> nothing(method);
                        });
    }

    private static <T> Optional<T> only(boolean isThere, Class<T> type) {
        return isThere ? Optional.of(imagined(type, DryRunArena::nothing)) : Optional.empty();
    }

    private interface Answers {
        Object to(String method);
    }

    private static Object ofRelays(String method) {
        return method.equals("canRefuse") ? true : nothing(method);
    }

    private static Object nothing(String method) {
        throw new UnsupportedOperationException("only imagined: " + method);
    }

    private static <T> T imagined(Class<T> type, Answers answers) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, _) -> answers.to(method.getName())));
    }
}
