package dev.mainstay.server.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SlowStatementLogTest {

    @Test
    void aStatement_takesOneLine() {
        assertThat(SlowStatementLog.shown("select\r\n\t1")).isEqualTo("select 1");
    }

    @Test
    void aStatement_endsBeforeAnyPassword() {
        assertThat(SlowStatementLog.shown("begin; Alter\nRole a password 'x'"))
                .isEqualTo("begin; Alter Role ...");
        assertThat(SlowStatementLog.shown("create subscription s connection 'password=x'"))
                .isEqualTo("create subscription ...");
    }

    @Test
    void aLongStatement_isCut() {
        assertThat(SlowStatementLog.shown("x".repeat(100_000))).hasSize(4_004);
    }
}
