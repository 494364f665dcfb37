package dev.mainstay.sql.catalog;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PastTableTest {

    /// The planner refuses a table with row level security whose policies nobody has applied.
    @Test
    void descriptor_keepsRowSecurity() {
        var catalog = SampleCatalog.VIEW;
        var security = new RowSecurity(true, true, List.of());
        var table =
                requireNonNull(catalog.relation(SampleCatalog.ORDERS)).withRowSecurity(security);

        var past = PastTable.of(table, catalog, catalog, _ -> true);

        assertThat(past.descriptor().rowSecurity()).isEqualTo(security);
    }
}
