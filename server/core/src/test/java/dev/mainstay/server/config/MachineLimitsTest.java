package dev.mainstay.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MachineLimitsTest {

    private static final long GIB = 1L << 30;

    @Test
    void aSmallMachine_getsTheLeastThatWorks() {
        var machine = new MachineLimits(1, GIB);

        assertThat(machine.memoryShare()).isEqualTo(GIB);
        assertThat(machine.writeRate()).isEqualTo("64 MiB");
        assertThat(machine.backgroundJobs()).isEqualTo("2");
    }

    @Test
    void aLargeMachine_getsMoreByItsSize() {
        var machine = new MachineLimits(16, 128 * GIB);

        assertThat(machine.memoryShare()).isEqualTo(96 * GIB);
        assertThat(machine.writeRate()).isEqualTo("512 MiB");
        assertThat(machine.backgroundJobs()).isEqualTo("8");
    }
}
