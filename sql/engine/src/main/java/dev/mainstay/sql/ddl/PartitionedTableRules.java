package dev.mainstay.sql.ddl;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Index.Part;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.kind.ConstraintKind;

/// The indexes and constraints that a partitioned table cannot have.
public final class PartitionedTableRules {

    private PartitionedTableRules() {}

    /// Refuses the indexes and constraints that the partitions of a table could not enforce, each
    /// by itself.
    static void checkParts(Relation table) {
        for (var index : table.indexes()) {
            if (index.isUnique() || index.isExclusion()) {
                requireNonNull(table.inheritance().key())
                        .parts()
                        .forEach(part -> checkCovered(table, index, part));
            }
        }
        for (var constraint : table.constraints()) {
            if (constraint.kind() == ConstraintKind.CHECK && constraint.isNoInherit()) {
                throw SqlErrors.invalidTable(
                        "cannot add NO INHERIT constraint to partitioned table \""
                                + table.name()
                                + "\"");
            }
        }
    }

    private static void checkCovered(Relation table, Index index, Part part) {
        var kind = index.isPrimary() ? "PRIMARY KEY" : index.isKey() ? "UNIQUE" : "EXCLUDE";
        if (part.column() == 0) {
            throw SqlErrors.notSupported(
                            "unsupported %s constraint with partition key definition"
                                    .formatted(kind))
                    .withDetail(
                            kind
                                    + " constraints cannot be used when partition keys include"
                                    + " expressions.");
        }
        if (index.parts().stream()
                .noneMatch(own ->
                        own.column() == part.column() && own.collation() == part.collation())) {
            throw SqlErrors.notSupported(
                            "unique constraint on partitioned table must include all partitioning"
                                    + " columns")
                    .withDetail(
                            "%s constraint on table \"%s\" lacks column \"%s\" which is part of the partition key."
                                    .formatted(
                                            kind,
                                            table.name(),
                                            table.column(part.column()).name()));
        }
        if (index.isExclusion()) {
            checkEquality(table, index, part);
        }
    }

    /// Refuses an exclusion constraint under which rows of different partitions could conflict.
    private static void checkEquality(Relation table, Index index, Part part) {
        var operator = "";
        for (int i = 0; i < index.parts().size(); i++) {
            var own = index.parts().get(i);
            if (own.column() == part.column() && own.collation() == part.collation()) {
                operator = BuiltInOperators.get(index.exclusionOperators().get(i)).name();
                if (operator.equals("=")) {
                    return;
                }
            }
        }
        throw SqlErrors.notSupported(
                "cannot match partition key to index on column \"%s\" using non-equal operator \"%s\""
                        .formatted(table.column(part.column()).name(), operator));
    }
}
