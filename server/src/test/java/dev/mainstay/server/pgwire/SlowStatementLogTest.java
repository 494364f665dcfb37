package dev.mainstay.server.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SlowStatementLogTest {

    @Test
    void aStatement_takesOneLine() {
        assertThat(SlowStatementLog.shown("select -- c\n\t1")).isEqualTo("select -- c\\n 1");
    }

    @Test
    void aStatement_endsBeforeAnyPassword() {
        assertThat(
                        new String[] {
                            "Alter /* a */ Role a Password 'hidden'",
                            "create subscription s connection 'postgresql://a:hidden@b'",
                            "do $$declare p text := 'hidden'; begin execute 'alter role a password"
                                    + " '"
                        })
                .allSatisfy(text ->
                        assertThat(SlowStatementLog.shown(text))
                                .doesNotContain("hidden")
                                .endsWith(" ..."));
        assertThat(SlowStatementLog.shown("/* create user */ select 'a'")).endsWith("'a'");
    }

    @Test
    void aLongStatement_isCut() {
        assertThat(SlowStatementLog.shown("x".repeat(100_000))).hasSize(4_004);
    }
}
