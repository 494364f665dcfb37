package dev.mainstay.sql.ddl.dependency;

import dev.mainstay.sql.ast.DropBehavior;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.deparse.ObjectDescriptions;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.kind.DependencyType;
import dev.mainstay.sql.system.ObjectDependencies;
import dev.mainstay.sql.system.ObjectDependencies.Edge;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds everything that a DROP removes: the targets, their parts and their dependents. Reports the
/// dependents as PostgreSQL's `dependency.c` does.
public final class DropPlan {

    private static final int REPORTED_MAX = 100;

    private final Map<Integer, List<Edge>> byObject = new HashMap<>();
    private final CatalogView catalog;
    private final ObjectDescriptions descriptions;

    /// The objects to drop in PostgreSQL's order, each with the dependency that led to it; null for
    /// a target.
    private final Map<ObjectAddress, @Nullable Edge> found = new LinkedHashMap<>();

    private final Set<ObjectAddress> targets = new java.util.HashSet<>();

    private final Set<ObjectAddress> dependents = new LinkedHashSet<>();

    /// The extension whose script drops the objects, and may drop its members; 0 for none.
    private final int scriptExtension;

    public DropPlan(CatalogView catalog, int scriptExtension) {
        this.scriptExtension = scriptExtension;
        descriptions = new ObjectDescriptions(catalog);
        this.catalog = catalog;
    }

    /// Returns the dependencies from and to an object and its columns.
    private List<Edge> edges(ObjectAddress node) {
        return byObject.computeIfAbsent(
                node.object(), oid -> ObjectDependencies.around(oid, catalog));
    }

    /// Returns the dependency by which an object is part of another or of an extension, or null.
    private @Nullable Edge owner(ObjectAddress node) {
        return edges(node).stream()
                .filter(edge ->
                        (edge.type() == DependencyType.INTERNAL
                                        || (edge.type() == DependencyType.EXTENSION
                                                && edge.on().object() != scriptExtension))
                                && edge.dependent().equals(node))
                .findFirst()
                .orElse(null);
    }

    /// Returns the targets and everything that is dropped with them, dependents first.
    public List<ObjectAddress> collect(List<ObjectAddress> wanted) {
        targets.addAll(wanted);
        wanted.forEach(this::checkIsWhole);
        for (var target : wanted) {
            visit(target, null);
        }
        found.keySet().removeAll(found.keySet().stream().filter(this::goesWithItsWhole).toList());
        return List.copyOf(found.keySet());
    }

    /// Returns the dependents in the order in which [#collect] has met them.
    Set<ObjectAddress> dependents() {
        return dependents;
    }

    /// Reports the dependents that [#collect] has found: as a notice with CASCADE, or as error
    /// 2BP01 with RESTRICT.
    public void report(List<ObjectAddress> wanted, DropBehavior behavior, NoticeSink notices) {
        var reported = new ArrayList<Edge>();
        for (var edge : found.values()) {
            if (edge != null
                    && edge.type() == DependencyType.NORMAL
                    && !isTarget(edge.dependent())) {
                reported.addFirst(edge);
            }
        }
        if (!reported.isEmpty()) {
            if (behavior == DropBehavior.RESTRICT) {
                throw dependentsExist(wanted, reported);
            }
            reportCascade(reported, notices);
        }
    }

    private boolean goesWithItsWhole(ObjectAddress node) {
        return node.column() != 0
                && !targets.contains(node)
                && found.containsKey(new ObjectAddress(node.catalog(), node.object(), 0));
    }

    private boolean isTarget(ObjectAddress node) {
        return targets.contains(node)
                || targets.contains(new ObjectAddress(node.catalog(), node.object(), 0));
    }

    /// Receives notices.
    @FunctionalInterface
    public interface NoticeSink {
        void send(String message, @Nullable String detail);
    }

    /// Refuses to drop an internal part of another object by itself.
    private void checkIsWhole(ObjectAddress target) {
        var owner =
                edges(target).stream()
                        .filter(edge ->
                                edge.type() == DependencyType.PARTITION_PRIMARY
                                        && edge.dependent().equals(target))
                        .findFirst()
                        .orElseGet(() -> owner(target));
        if (owner != null && !targets.contains(owner.on())) {
            var whole = descriptions.of(owner.on());
            throw SqlErrors.stillDependedOn(
                            "cannot drop %s because %s requires it"
                                    .formatted(descriptions.of(target), whole))
                    .withHint("You can drop " + whole + " instead.");
        }
    }

    private void visit(ObjectAddress node, @Nullable Edge by) {
        if (found.containsKey(node)) {
            var known = found.get(node);
            if (known != null
                    && by != null
                    && known.type() == DependencyType.NORMAL
                    && by.type() != DependencyType.NORMAL) {
                found.put(node, by);
            }
            return;
        }
        // Marks the node against cycles. It is moved behind its dependents below.
        found.put(node, by);
        var edges = new ArrayList<Edge>();
        for (var edge : edges(node)) {
            boolean isMeant =
                    edge.on().object() == node.object()
                            && edge.on().catalog() == node.catalog()
                            && (node.column() == 0 || edge.on().column() == node.column());
            if (isMeant) {
                edges.add(edge);
            }
        }
        edges.sort(
                Comparator.comparing(
                                (Edge edge) -> edge.dependent().object(), Integer::compareUnsigned)
                        .reversed());
        edges.reversed().forEach(edge -> dependents.add(edge.dependent()));
        for (var edge : edges) {
            follow(edge, node);
        }
        var last = found.remove(node);
        found.put(node, last);
    }

    /// Visits a dependent. If it is an internal part of another object, that whole object is
    /// dropped.
    private void follow(Edge edge, ObjectAddress by) {
        var dependent = edge.dependent();
        var owner = owner(dependent);
        if (owner != null && !owner.equals(edge) && !isBeingDropped(owner.on())) {
            dependents.add(owner.on());
            follow(new Edge(owner.on(), by, edge.type()), by);
        } else {
            visit(dependent, new Edge(dependent, by, edge.type()));
        }
    }

    private boolean isBeingDropped(ObjectAddress node) {
        return found.containsKey(node)
                || found.containsKey(new ObjectAddress(node.catalog(), node.object(), 0));
    }

    private SqlException dependentsExist(List<ObjectAddress> wanted, List<Edge> reported) {
        var message =
                wanted.size() == 1
                        ? "cannot drop %s because other objects depend on it"
                                .formatted(descriptions.of(wanted.getFirst()))
                        : "cannot drop desired object(s) because other objects depend on them";
        return SqlErrors.stillDependedOn(message)
                .withDetail(
                        lines(
                                reported,
                                edge ->
                                        descriptions.of(edge.dependent())
                                                + " depends on "
                                                + descriptions.of(edge.on())))
                .withHint("Use DROP ... CASCADE to drop the dependent objects too.");
    }

    private void reportCascade(List<Edge> reported, NoticeSink notices) {
        if (reported.size() == 1) {
            notices.send(
                    "drop cascades to " + descriptions.of(reported.getFirst().dependent()), null);
            return;
        }
        notices.send(
                "drop cascades to " + reported.size() + " other objects",
                lines(reported, edge -> "drop cascades to " + descriptions.of(edge.dependent())));
    }

    private static String lines(
            List<Edge> edges, java.util.function.Function<Edge, String> describe) {
        var lines = new ArrayList<String>();
        edges.stream().limit(REPORTED_MAX).map(describe).forEach(lines::add);
        int more = edges.size() - REPORTED_MAX;
        if (more > 0) {
            lines.add("and " + more + " other object" + (more == 1 ? "" : "s"));
        }
        return String.join("\n", lines);
    }
}
