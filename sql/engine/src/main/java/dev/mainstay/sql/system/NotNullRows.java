package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Comment;
import dev.mainstay.sql.catalog.NotNullConstraint;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.kind.DependencyType;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The rows of `pg_constraint` and `pg_description` for NOT NULL constraints, which only the shape
/// of PostgreSQL 18 has.
final class NotNullRows {

    private NotNullRows() {}

    static void constraints(SystemScan request, Relation table) {
        var catalog = request.catalog();
        for (var one : NotNullConstraint.of(table)) {
            if (isWanted(request, one)) {
                request.add(
                        start(one, table.namespace(), table.oid(), 0)
                                .flag(one.isLocal(catalog, table))
                                .int4(
                                        NotNullConstraint.sources(
                                                catalog, table, one.column().name()))
                                .flag(one.details().isNoInherit())
                                .int2Array(List.of(one.column().number()))
                                .nulls(7));
            }
        }
    }

    static void constraints(SystemScan request, UserType domain) {
        for (var one : NotNullConstraint.of(domain)) {
            if (request.catalog().hasShape18() && isWanted(request, one)) {
                request.add(
                        start(one, domain.namespace(), 0, domain.oid())
                                .flag(true)
                                .int4(0)
                                .flag(false)
                                .nulls(8));
            }
        }
    }

    private static boolean isWanted(SystemScan request, NotNullConstraint constraint) {
        return request.wants(1, constraint.oid()) && request.wants(2, constraint.name());
    }

    /// Returns a row up to `confmatchtype`.
    private static SystemRowBuilder start(
            NotNullConstraint constraint, int namespace, int table, int domain) {
        return new SystemRowBuilder(26)
                .oid(constraint.oid())
                .text(constraint.name())
                .oid(namespace)
                .letter('n')
                .flag(false)
                .flag(false)
                .flag(!constraint.details().isNotValid())
                .oid(table)
                .oid(domain)
                .oid(0)
                .oid(0)
                .oid(0)
                .letter(' ')
                .letter(' ')
                .letter(' ');
    }

    /// Returns the rows of `pg_depend`. DROP needs none, because a constraint is a part of its
    /// column or domain.
    ///
    /// @param oid the only constraint, table or domain that is wanted, or null
    static List<ObjectDependencies.Edge> dependencies(CatalogView catalog, @Nullable Integer oid) {
        if (!catalog.hasShape18()) {
            return List.of();
        }
        var owners = new LinkedHashSet<Integer>();
        if (oid == null) {
            catalog.relations().forEach(table -> owners.add(table.oid()));
            for (var object : catalog.objects(CatalogPrefix.TYPE)) {
                if (object instanceof UserType type) {
                    owners.add(type.oid());
                }
            }
        } else {
            owners.add(
                    NotNullConstraint.find(catalog, oid) == null
                            ? oid
                            : NotNullConstraint.owner(catalog, oid).object());
        }
        var edges = new ArrayList<ObjectDependencies.Edge>();
        for (int owner : owners) {
            for (var one : NotNullConstraint.ofOwner(catalog, owner)) {
                var self = new ObjectAddress(BuiltInObjects.CLASS_CONSTRAINT, one.oid(), 0);
                edges.add(new ObjectDependencies.Edge(self, one.on(owner), DependencyType.AUTO));
            }
        }
        return edges;
    }

    /// @param oid the only constraint that is wanted, or null
    static Stream<Comment> comments(CatalogView catalog, @Nullable Integer oid) {
        if (!catalog.hasShape18()) {
            return Stream.empty();
        }
        var constraints =
                oid == null
                        ? NotNullConstraint.withDetails(catalog)
                        : Stream.ofNullable(NotNullConstraint.find(catalog, oid));
        return constraints
                .filter(one -> !one.details().comment().isEmpty())
                .map(one ->
                        new Comment(
                                BuiltInObjects.CLASS_CONSTRAINT,
                                one.oid(),
                                0,
                                one.details().comment()));
    }
}
