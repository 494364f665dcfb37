package dev.mainstay.jepsen.nemesis;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The registry of nemeses, by family and kind.
public final class Nemeses {

    private final List<Nemesis> all;

    private Nemeses(List<Nemesis> all) {
        this.all = List.copyOf(all);
    }

    /// Returns all built-in nemeses, which act on processes, links, disks, clocks, the archive and
    /// a setting.
    public static Nemeses standard() {
        return new Nemeses(
                Stream.of(
                                Kills.all(),
                                Pauses.all(),
                                Partitions.all(),
                                LinkFaults.all(),
                                LeaderTransfers.all(),
                                OperatorFaults.all(),
                                LeftBehind.all(),
                                DiskFaults.all(),
                                PowerLosses.all(),
                                ClockFaults.all(),
                                ArchiveOutages.all(),
                                ReadLeaseChanges.all(),
                                Slowdowns.all(),
                                PortFaults.all(),
                                LoneRestart.all(),
                                CrashPointFaults.all())
                        .flatMap(List::stream)
                        .toList());
    }

    public Nemeses and(List<? extends Nemesis> more) {
        var both = new ArrayList<>(all);
        both.addAll(more);
        return new Nemeses(both);
    }

    public List<Nemesis> all() {
        return all;
    }

    public Set<String> families() {
        var families = new LinkedHashSet<String>();
        all.forEach(nemesis -> families.add(nemesis.family()));
        return families;
    }

    /// Returns the families of a run that names none. The crash points bring a load of their own.
    public List<String> defaultFamilies() {
        return families().stream().filter(name -> !name.equals(CrashPointFaults.FAMILY)).toList();
    }

    /// Selects nemeses by family (`partition`) or by kind (`partition/ring`). Returns each once, in
    /// the registry's order.
    ///
    /// @throws IllegalArgumentException if a name is unknown
    public List<Nemesis> named(List<String> names) {
        for (var name : names) {
            if (all.stream().noneMatch(nemesis -> isCalled(nemesis, name))) {
                throw new IllegalArgumentException(
                        "no nemesis '%s'; there are %s".formatted(name, families()));
            }
        }
        return all.stream()
                .filter(nemesis -> names.stream().anyMatch(name -> isCalled(nemesis, name)))
                .toList();
    }

    /// Returns the full name, `family/kind`.
    public static String name(Nemesis nemesis) {
        return nemesis.family() + "/" + nemesis.kind();
    }

    private static boolean isCalled(Nemesis nemesis, String name) {
        return name.equals(nemesis.family()) || name.equals(name(nemesis));
    }
}
