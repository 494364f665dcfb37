package dev.mainstay.sql.ddl;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Index.Part;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.kind.ConstraintKind;

/// The indexes and constraints that a partitioned table cannot have.
public final class PartitionedTableRules {

    private PartitionedTableRules() {}

    /// Refuses the indexes and constraints that the partitions of a table could not enforce, each
    /// by itself.
    static void checkParts(Relation table) {
        for (var index : table.indexes()) {
            if (index.isExclusion()) {
                throw noExclusion();
            }
            if (index.isUnique()) {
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
        var kind = index.isPrimary() ? "PRIMARY KEY" : "UNIQUE";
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
    }

    public static SqlException noExclusion() {
        return SqlErrors.notSupported(
                "exclusion constraints are not supported on partitioned tables");
    }
}
