package dev.mainstay.sql.function;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.catalog.UserOperator;
import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.function.BuiltInOperators.Operator;
import dev.mainstay.sql.kind.OperatorKind;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Looks up the operators that exist in a database, with their schemas.
public final class OperatorCatalog {

    /// The key under which the catalog keeps all operators that have a built-in operator's name.
    private record Named(String name) {}

    private OperatorCatalog() {}

    /// Returns the operator with an oid. For a variant of [CollatedOperators] it is the plain one.
    public static @Nullable Operator of(CatalogView catalog, int oid) {
        var builtIn = BuiltInOperators.of(CollatedOperators.plain(oid));
        if (builtIn != null) {
            return placed(catalog, builtIn);
        }
        var own = UserOperator.find(catalog, oid);
        return own == null ? null : opaque(own);
    }

    /// Describes a user's operator without its hints, on which nothing relies.
    private static Operator opaque(UserOperator own) {
        return new Operator(
                own.oid(),
                own.namespace(),
                own.name(),
                own.left() == 0 ? OperatorKind.PREFIX : OperatorKind.INFIX,
                own.left(),
                own.right(),
                own.result(),
                0,
                0,
                own.function(),
                false,
                false);
    }

    /// Returns an operator that must exist, because an analyzed expression refers to it.
    public static Operator get(CatalogView catalog, int oid) {
        return Objects.requireNonNull(of(catalog, oid), () -> "no operator " + oid);
    }

    private static @Nullable Operator placed(CatalogView catalog, Operator builtIn) {
        int namespace = ExtensionMembers.namespace(builtIn.oid(), builtIn.namespace(), catalog);
        return namespace == 0 ? null : builtIn.inNamespace(namespace);
    }

    /// Returns the operators of this name in all schemas.
    public static List<Operator> named(CatalogView catalog, String name) {
        var builtIns = BuiltInOperators.named(name);
        if (builtIns.isEmpty()) {
            return userDefined(catalog, name);
        }
        return catalog.derived(
                new Named(name),
                () -> {
                    var found = new CheckedList<Operator>();
                    for (var builtIn : builtIns) {
                        var placed = placed(catalog, builtIn);
                        if (placed != null) {
                            found.add(placed);
                        }
                    }
                    found.addAll(userDefined(catalog, name));
                    return List.copyOf(found);
                });
    }

    private static List<Operator> userDefined(CatalogView catalog, String name) {
        return catalog.retained(
                        "operators",
                        () ->
                                UserOperator.all(catalog).stream()
                                        .map(OperatorCatalog::opaque)
                                        .collect(Collectors.groupingBy(Operator::name)))
                .getOrDefault(name, List.of());
    }

    /// Returns the operators of this name in the schemas of `path`. Of those with the same argument
    /// types, the one in the earliest schema hides the others.
    public static List<Operator> visible(CatalogView catalog, String name, List<Integer> path) {
        var all = named(catalog, name);
        if (areInOneSchema(all)) {
            return path.contains(all.getFirst().namespace()) ? all : List.of();
        }
        var found = new CheckedList<Operator>();
        for (int namespace : path) {
            int earlier = found.size();
            for (var operator : all) {
                if (operator.namespace() == namespace
                        && (earlier == 0
                                || exact(found, operator.left(), operator.right()) == null)) {
                    found.add(operator);
                }
            }
        }
        return found;
    }

    private static boolean areInOneSchema(List<Operator> operators) {
        for (var operator : operators) {
            if (operator.namespace() != operators.getFirst().namespace()) {
                return false;
            }
        }
        return !operators.isEmpty();
    }

    /// Returns whether the search path finds the operator by its name and argument types.
    public static boolean isVisible(CatalogView catalog, Operator operator) {
        return visible(catalog, operator.name(), searchPath(catalog, catalog.searchPath())).stream()
                .anyMatch(found -> found.oid() == operator.oid());
    }

    /// Returns a search path without the temporary schema, in which no operator is searched.
    public static List<Integer> searchPath(CatalogView catalog, List<Integer> path) {
        var temporary = catalog.namespace("pg_temp");
        return temporary == null
                ? path
                : path.stream().filter(oid -> oid != temporary.oid()).toList();
    }

    /// Returns the first operator with exactly these argument types, or null.
    public static @Nullable Operator exact(List<Operator> operators, int left, int right) {
        for (var operator : operators) {
            if (operator.left() == left && operator.right() == right) {
                return operator;
            }
        }
        return null;
    }
}
