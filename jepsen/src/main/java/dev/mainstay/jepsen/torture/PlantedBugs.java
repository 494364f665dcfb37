package dev.mainstay.jepsen.torture;

import dev.mainstay.jepsen.mutant.CannotPlantException;
import dev.mainstay.jepsen.mutant.Mutants;
import dev.mainstay.jepsen.mutant.PlantedBug;
import dev.mainstay.jepsen.workload.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// The planted bugs of a checkout. A release has neither their sources nor the classes that plant
/// them.
final class PlantedBugs {

    private PlantedBugs() {}

    static List<PlantedBug> all() throws IOException, Refused {
        try {
            return Mutants.ofCheckout().all();
        } catch (NoClassDefFoundError e) {
            return List.of();
        } catch (CannotPlantException e) {
            throw Refused.here(String.valueOf(e.getMessage()));
        }
    }

    static PlantedBug named(String name) throws IOException, Refused {
        var all = all();
        for (var mutant : all) {
            if (mutant.name().equals(name)) {
                return mutant;
            }
        }
        var names = all.stream().map(PlantedBug::name).toList();
        throw Refused.usage(
                names.isEmpty()
                        ? "no mutant '%s': there are none in a release".formatted(name)
                        : "no mutant '%s'; there are %s".formatted(name, String.join(", ", names)));
    }

    /// Returns the workloads with the JDBC driver that was compiled into `classes`.
    static List<Workload> withDriver(List<Workload> workloads, Path classes) throws IOException {
        var driver = Mutants.loadDriver(classes);
        return workloads.stream().map(workload -> workload.withDriver(driver)).toList();
    }

    static void compile(PlantedBug mutant, Path into) throws IOException, Refused {
        try {
            Mutants.ofCheckout().compile(mutant, into);
        } catch (CannotPlantException e) {
            throw Refused.here(String.valueOf(e.getMessage()));
        }
    }
}
