package dev.mainstay.sql.table.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.txn.RelationCounts.Kind;
import org.junit.jupiter.api.Test;

class TableCountsTest {

    @Test
    void manyDroppedTables_costNoOtherTableItsCounters() {
        var counts = new TableCounts();
        for (int oid = 1; oid <= TableCounts.SWEEP_MIN; oid++) {
            counts.count(oid, Kind.SCANS, 1);
        }

        counts.forgetDropped(() -> oid -> oid == 7);

        assertThat(counts.count(7, Kind.SCANS)).isOne();
        assertThat(counts.count(8, Kind.SCANS)).isZero();
        assertThat(counts.total(Kind.SCANS)).isEqualTo(TableCounts.SWEEP_MIN);
    }
}
