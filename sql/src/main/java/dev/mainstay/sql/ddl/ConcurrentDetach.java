package dev.mainstay.sql.ddl;

import dev.mainstay.sql.ast.AlterTableCmd;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlException;

/// DETACH PARTITION.
final class ConcurrentDetach {
    private final DdlStatement ddl;

    ConcurrentDetach(DdlStatement ddl) {
        this.ddl = ddl;
    }

    void runAtOnce(Relation parent, AlterTableCmd.DetachPartition action) {
        if (action.concurrent() || action.isFinalize()) {
            throw SqlException.unsupported("DETACH PARTITION CONCURRENTLY");
        }
        var partitions = new PartitionDdl(ddl);
        partitions.detach(parent, partitions.partition(parent, action.name()));
    }
}
