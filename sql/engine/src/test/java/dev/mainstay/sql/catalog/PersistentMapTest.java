package dev.mainstay.sql.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PersistentMapTest {

    @Test
    void randomChanges_matchATreeMap_andLeaveOlderVersionsAlone() {
        var random = new Random(1);
        var map = new PersistentMap<Integer, Integer>();
        var model = new TreeMap<Integer, Integer>();
        for (int round = 0; round < 100; round++) {
            var old = map;
            var oldModel = new TreeMap<>(model);
            for (int i = 0; i < 10; i++) {
                int key = random.nextInt(200);
                Integer value = random.nextInt(3) == 0 ? null : (Integer) random.nextInt(3);
                map = map.with(key, value);
                model.compute(key, (_, _) -> value);
            }
            var changed =
                    IntStream.range(0, 200)
                            .boxed()
                            .filter(k -> !Objects.equals(model.get(k), oldModel.get(k)));
            assertThat(map.differences(old)).isEqualTo(changed.toList());
            assertThat(List.copyOf(map.values())).isEqualTo(List.copyOf(model.values()));
            assertThat(List.copyOf(old.values())).isEqualTo(List.copyOf(oldModel.values()));
            assertThat(map.between(50, 90)).isEqualTo(List.copyOf(model.subMap(50, 90).values()));
        }
    }
}
