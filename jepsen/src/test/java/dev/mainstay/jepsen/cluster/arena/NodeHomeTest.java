package dev.mainstay.jepsen.cluster.arena;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class NodeHomeTest {

    @Test
    void whatTheUserSetForOtherNodes_reachesNoneOfOurs() {
        assertThat(List.of("MAINSTAY_LOG_LEVEL", "MAINSTAY_LOG_FORMAT", "MAINSTAY_JAVA_OPTS"))
                .allMatch(NodeHome::isUserOverride);
        assertThat(List.of("PATH", "JAVA_HOME", "LD_PRELOAD")).noneMatch(NodeHome::isUserOverride);
    }
}
