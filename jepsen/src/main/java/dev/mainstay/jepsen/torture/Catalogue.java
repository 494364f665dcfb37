package dev.mainstay.jepsen.torture;

import dev.mainstay.jepsen.nemesis.Nemeses;
import dev.mainstay.jepsen.workload.Workloads;
import java.io.IOException;
import java.io.PrintStream;

/// Prints the output of `--list`: the workloads, the nemeses with their obstacles on this machine,
/// and any mutants.
final class Catalogue {

    private final PrintStream out;

    Catalogue(PrintStream out) {
        this.out = out;
    }

    void print(int nodes, int cascading) throws IOException, Refused {
        out.println("workloads:");
        for (var name : Workloads.names()) {
            line(name, Workloads.named(name).about());
        }
        out.println();
        out.println("nemeses:");
        var emulation = DryRunArena.withoutEmulation();
        for (var nemesis : Nemeses.standard().all()) {
            var obstacle = DryRunArena.obstacle(nemesis, nodes, cascading);
            line(
                    Nemeses.name(nemesis),
                    nemesis.about() + obstacle.map(why -> " [not here: " + why + "]").orElse(""));
        }
        emulation.ifPresent(why -> out.println("  disks and clocks cannot be emulated: " + why));
        var mutants = PlantedBugs.all();
        if (!mutants.isEmpty()) {
            out.println();
            out.println("mutants:");
            for (var mutant : mutants) {
                line(mutant.name(), mutant.about());
            }
        }
    }

    private void line(String name, String about) {
        out.printf("  %-28s %s%n", name, about);
    }
}
