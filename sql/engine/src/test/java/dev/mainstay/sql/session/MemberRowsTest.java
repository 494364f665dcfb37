package dev.mainstay.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MemberRowsTest {

    @Test
    void rowsArrive_asTheyWereTold_withoutTheirNulls() {
        var row = new HashMap<String, @Nullable Object>();
        row.put("pid", 7);
        row.put("datid", 5L);
        row.put("objsubid", (short) 1);
        row.put("granted", true);
        row.put("query", "SELECT 'ä'");
        var told = new HashMap<>(row);
        told.put("wait_event", null);

        assertThat(MemberRows.decode(MemberRows.encode(List.of(Map.of(), told))))
                .isEqualTo(List.of(Map.of(), row));
    }
}
