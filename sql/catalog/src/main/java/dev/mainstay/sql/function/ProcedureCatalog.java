package dev.mainstay.sql.function;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.Routine.Parameter;
import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.kind.ParameterMode;
import dev.mainstay.sql.type.Oids;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Looks up functions, both built-in and user-defined.
public final class ProcedureCatalog {

    /// The key under which the catalog keeps a user-defined function.
    private record Derived(int routine) {}

    private ProcedureCatalog() {}

    public static @Nullable Procedure of(CatalogView catalog, int oid) {
        var builtIn = BuiltInProcedures.of(oid);
        if (builtIn != null) {
            return placed(catalog, builtIn);
        }
        var routine = catalog.routine(oid);
        return routine == null ? null : procedure(catalog, routine);
    }

    /// Returns a function that must exist, because an analyzed expression refers to it.
    public static Procedure get(CatalogView catalog, int oid) {
        return Objects.requireNonNull(of(catalog, oid), () -> "no function " + oid);
    }

    /// Returns the functions of this name in all schemas.
    public static List<Procedure> named(CatalogView catalog, String name) {
        var all = new CheckedList<Procedure>();
        for (var builtIn : BuiltInProcedures.named(name)) {
            var placed = placed(catalog, builtIn);
            if (placed.namespace() != 0) {
                all.add(placed);
            }
        }
        catalog.routines(name).forEach(routine -> all.add(procedure(catalog, routine)));
        return all;
    }

    /// Returns the functions of this name in these schemas, without those that a function of an
    /// earlier schema hides by having the same argument types. A user's function hides all
    /// [newer][Procedure#isNewer] built-in functions of its name.
    public static List<Procedure> visible(CatalogView catalog, String name, List<Integer> path) {
        boolean hidesNewer = hasUserFunction(catalog, name, path);
        var named =
                named(catalog, name).stream()
                        .filter(known -> !(hidesNewer && known.isNewer()))
                        .toList();
        var found = new LinkedHashMap<List<Integer>, Procedure>();
        for (int namespace : path) {
            named.stream()
                    .filter(known -> known.namespace() == namespace)
                    .forEach(known -> found.putIfAbsent(known.argumentTypes(), known));
        }
        return List.copyOf(found.values());
    }

    /// Returns true if one of these schemas has a user-defined function of this name.
    public static boolean hasUserFunction(CatalogView catalog, String name, List<Integer> path) {
        return catalog.routines(name).stream()
                .anyMatch(routine -> path.contains(routine.namespace()));
    }

    /// Puts an extension's function into its schema, which is 0 unless the extension is installed.
    private static Procedure placed(CatalogView catalog, Procedure builtIn) {
        return builtIn.inNamespace(
                ExtensionMembers.namespace(builtIn.oid(), builtIn.namespace(), catalog));
    }

    public static Procedure procedure(CatalogView catalog, Routine routine) {
        return catalog.derived(
                new Derived(routine.oid()), () -> procedure(routine, element(catalog, routine)));
    }

    /// Returns the element type of the VARIADIC parameter, or 0.
    private static int element(CatalogView catalog, Routine routine) {
        for (var parameter : routine.parameters()) {
            if (parameter.mode() == ParameterMode.VARIADIC) {
                var type = catalog.type(parameter.type());
                return switch (parameter.type()) {
                    case Oids.ANYARRAY -> Oids.ANYELEMENT;
                    case Oids.ANYCOMPATIBLEARRAY -> Oids.ANYCOMPATIBLE;
                    default -> type == null ? 0 : type.element();
                };
            }
        }
        return 0;
    }

    private static Procedure procedure(Routine routine, int variadic) {
        var parameters = routine.parameters();
        boolean isPlain =
                parameters.stream().allMatch(parameter -> parameter.mode() == ParameterMode.IN);
        var modes = parameters.stream().map(Routine.Parameter::mode).toList();
        boolean hasNames = parameters.stream().anyMatch(parameter -> !parameter.name().isEmpty());
        var defaults = new CheckedList<String>();
        for (var parameter : parameters) {
            var text = parameter.defaultText();
            if (text != null) {
                defaults.add(text);
            }
        }
        return new Procedure(
                routine.oid(),
                routine.namespace(),
                routine.name(),
                routine.kind(),
                routine.isStrict(),
                routine.returnsSet(),
                routine.volatility(),
                variadic,
                routine.inputTypes(),
                isPlain ? List.of() : parameters.stream().map(Parameter::type).toList(),
                isPlain ? List.of() : modes,
                hasNames ? parameters.stream().map(Parameter::name).toList() : List.of(),
                List.copyOf(defaults),
                routine.returnType(),
                routine.isRangeConstructor() ? routine.source() : RoutineCalls.SOURCE);
    }
}
