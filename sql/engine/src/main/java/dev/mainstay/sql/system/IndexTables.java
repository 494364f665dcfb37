package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Index.Part;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.KeyVersions;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/// `pg_index` and `pg_constraint`.
final class IndexTables {

    private IndexTables() {}

    static void indexes(SystemScan request) {
        var pinned = request.oid(1);
        if (pinned != null) {
            var table = request.catalog().tableOfIndex(pinned);
            var index = table == null ? null : table.index(pinned);
            if (table != null && index != null) {
                index(request, table, index);
            }
            return;
        }
        RelationTables.each(
                request,
                2,
                (table, _) -> table.indexes().forEach(index -> index(request, table, index)));
    }

    private static void index(SystemScan request, Relation table, Index index) {
        var keys = new ArrayList<>(index.parts().stream().map(Part::column).toList());
        keys.addAll(index.included());
        var expressions =
                index.parts().stream()
                        .map(Part::expression)
                        .filter(Objects::nonNull)
                        .collect(Collectors.joining(", "));
        request.add(
                new SystemRowBuilder(21)
                        .oid(index.oid())
                        .oid(table.oid())
                        .int2(keys.size())
                        .int2(index.parts().size())
                        .flag(index.isKey())
                        .flag(!index.areNullsDistinct())
                        .flag(index.isPrimary())
                        .flag(index.isExclusion())
                        .flag(!table.isDeferrable(index))
                        .flag(table.flags().clusteredIndex() == index.oid())
                        .flag(index.isValid() || isDumpedAlthoughInvalid(request, table, index))
                        .flag(false)
                        .flag(index.isReady())
                        .flag(true)
                        .flag(table.replicaIdentity().index() == index.oid())
                        .int2Vector(keys)
                        .oidVector(index.parts().stream().map(Part::collation).toList())
                        .oidVector(index.parts().stream().map(Part::operatorClass).toList())
                        .int2Vector(index.parts().stream().map(IndexTables::option).toList())
                        .text(expressions.isEmpty() ? null : expressions)
                        .text(index.predicate()));
    }

    /// pg_dump leaves out an invalid index and its constraint, which is right only for the leftover
    /// of a concurrent build or drop. Before format 4 the catalog does not say why an index is
    /// invalid, so an index of that time is dumped if a failed rebuild can be the reason.
    private static boolean isDumpedAlthoughInvalid(
            SystemScan request, Relation table, Index index) {
        if (table.isPartitioned() || !request.env().isDumping()) {
            return false;
        }
        boolean isOld =
                index.mayHaveStaleEntries() || KeyVersions.isOutdated(index, request.catalog());
        return index.awaitsReindex()
                || table.constraintOf(index) != null
                || (isOld && index.isReady() && !index.isCopy());
    }

    private static int option(Part part) {
        return (part.isDescending() ? 1 : 0) | (part.areNullsFirst() ? 2 : 0);
    }

    static void constraints(SystemScan request) {
        RelationTables.each(
                request,
                8,
                (relation, _) ->
                        relation.constraints().stream()
                                .filter(constraint -> request.wants(1, constraint.oid()))
                                .filter(constraint -> request.wants(2, constraint.name()))
                                .forEach(constraint -> constraint(request, relation, constraint)));
        if (request.catalog().hasShape18()) {
            RelationTables.each(request, 8, (table, _) -> NotNullRows.constraints(request, table));
        }
        if (request.wantsOtherObjects() && request.wants(8, 0)) {
            for (var object : request.catalog().objects(CatalogPrefix.TYPE)) {
                if (object instanceof UserType type && request.wants(9, type.oid())) {
                    type.checks().forEach(check -> ofDomain(request, type, check));
                    NotNullRows.constraints(request, type);
                }
            }
        }
    }

    private static void constraint(SystemScan request, Relation relation, Constraint constraint) {
        var foreign = constraint.foreign();
        int parent = relation.inheritance().parentPart(constraint.oid());
        boolean isCheck = constraint.kind() == ConstraintKind.CHECK;
        var cells =
                new SystemRowBuilder(28)
                        .oid(constraint.oid())
                        .text(constraint.name())
                        .oid(relation.namespace())
                        .letter(constraint.kind().letter())
                        .flag(constraint.isDeferrable())
                        .flag(constraint.isDeferred())
                        .flag(constraint.isValidated())
                        .oid(relation.oid())
                        .oid(0)
                        .oid(constraint.index())
                        .oid(parent)
                        .oid(foreign == null ? 0 : foreign.table())
                        .letter(foreign == null ? ' ' : foreign.onUpdate().letter())
                        .letter(foreign == null ? ' ' : foreign.onDelete().letter())
                        .letter(foreign == null ? ' ' : foreign.match().letter())
                        .flag(
                                parent == 0
                                        && !relation.inheritance()
                                                .inheritedOnly()
                                                .contains(constraint.oid()))
                        .int4(
                                isCheck
                                        ? InheritanceTree.checkSources(
                                                request.catalog(), relation, constraint.name())
                                        : parent == 0 ? 0 : 1)
                        .flag(
                                isCheck
                                        ? constraint.isNoInherit()
                                        : parent == 0
                                                && !(foreign != null && relation.isPartitioned()))
                        .int2Array(constraint.columns());
        var index = foreign == null ? relation.index(constraint.index()) : null;
        if (index != null && index.isExclusion()) {
            cells.nulls(5).oidArray(index.exclusionOperators());
        } else if (foreign == null) {
            cells.nulls(6);
        } else {
            var operators = operators(request, relation, constraint);
            cells.int2Array(foreign.columns())
                    .oidArray(operators)
                    .oidArray(operators)
                    .oidArray(operators)
                    .int2Array(foreign.setColumns())
                    .nulls(1);
        }
        boolean hasPeriod = constraint.hasPeriod() || (index != null && index.isTemporal());
        request.add(
                cells.text(constraint.expression()).flag(constraint.isEnforced()).flag(hasPeriod));
    }

    /// Returns the operator that compares each column of a foreign key.
    private static List<Integer> operators(
            SystemScan request, Relation relation, Constraint constraint) {
        var operators = new ArrayList<Integer>();
        for (int number : constraint.columns()) {
            int type = relation.column(number).type();
            var base = request.catalog().baseType(type);
            int compared =
                    base == null
                            ? type
                            : switch (base.kind()) {
                                case RANGE -> Oids.ANYRANGE;
                                case MULTIRANGE -> Oids.ANYMULTIRANGE;
                                default -> base.oid() == Oids.VARCHAR ? Oids.TEXT : base.oid();
                            };
            boolean isPeriod = constraint.hasPeriod() && number == constraint.columns().getLast();
            var equality = BuiltInOperators.exact(isPeriod ? "&&" : "=", compared, compared);
            operators.add(equality == null ? 0 : equality.oid());
        }
        return operators;
    }

    private static void ofDomain(SystemScan request, UserType type, UserType.Check check) {
        if (request.wants(1, check.oid())) {
            request.add(
                    new SystemRowBuilder(26)
                            .oid(check.oid())
                            .text(check.name())
                            .oid(type.namespace())
                            .letter('c')
                            .flag(false)
                            .flag(false)
                            .flag(check.isValidated())
                            .oid(0)
                            .oid(type.oid())
                            .oid(0)
                            .oid(0)
                            .oid(0)
                            .letter(' ')
                            .letter(' ')
                            .letter(' ')
                            .flag(true)
                            .int4(0)
                            .flag(false)
                            .nulls(7)
                            .text(check.expression()));
        }
    }
}
