package dev.mainstay.sql.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import java.util.List;
import org.junit.jupiter.api.Test;

class TableSampleTest {

    @Test
    void statistics_describeEachColumn() {
        var types = List.of(Types.get(Oids.INT4), Types.get(Oids.TEXT), Types.get(Oids.INT4));
        var sample = new TableSample(types, new int[] {1, 2, 4});
        for (int i = 0; i < 40_000; i++) {
            sample.add(new Object[] {i, i % 4 == 0 ? null : "t" + i % 3, i % 2000});
        }
        var statistics = sample.finish(1, 0);

        assertThat(statistics.rows()).isEqualTo(40_000);
        var key = statistics.columns().get(0);
        assertThat(key.distinct()).isEqualTo(-1);
        assertThat(key.common()).isEmpty();
        assertThat(key.histogram()).hasSize(101);
        assertThat(key.correlation()).isCloseTo(1, within(0.01));
        var few = statistics.columns().get(1);
        assertThat(few.nullFraction()).isCloseTo(0.25, within(0.02));
        assertThat(few.distinct()).isEqualTo(3);
        assertThat(few.common()).containsExactlyInAnyOrder("t0", "t1", "t2");
        assertThat(few.histogram()).isEmpty();
        var many = statistics.columns().get(2);
        assertThat(many.attribute()).isEqualTo(4);
        assertThat(many.distinct()).isCloseTo(2000, within(50.0));
    }
}
