package dev.mainstay.sql.function;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.txn.MemoryReplica;
import org.junit.jupiter.api.Test;

/// What scripts cannot show of `earthdistance`: the rows that its index reads.
class EarthDistanceTest {

    @Test
    void gistIndex_readsOnlyThePlacesInTheBox() {
        try (var server = new MemoryServer(new MemoryReplica().newTransactionManager(8_000));
                var session = server.connect()) {
            session.ask(
                    """
                    create extension earthdistance cascade; create table t (lat float8, lon float8);
                    create index by_place on t using gist (ll_to_earth(lat, lon));
                    insert into t select i / 30, i % 30 - 15 from generate_series(0, 899) i;
                    analyze t
                    """);
            var near = "earth_box(ll_to_earth(10, 5), 5000) @> ll_to_earth(lat, lon)";
            assertThat(session.ask("explain analyze select * from t where " + near))
                    .contains("by_place", "rows=1 loops=1")
                    .doesNotContain("Rows Removed");
        }
    }
}
