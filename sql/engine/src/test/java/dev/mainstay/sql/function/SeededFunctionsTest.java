package dev.mainstay.sql.function;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import org.junit.jupiter.api.Test;

class SeededFunctionsTest {

    @Test
    void procedures_areThoseOfPostgres() {
        var concat = BuiltInProcedures.named("make_interval").getFirst();

        assertThat(BuiltInProcedures.all()).hasSizeGreaterThanOrEqualTo(3_244);
        assertThat(concat.names()).startsWith("years", "months");
        assertThat(concat.defaults()).hasSize(7).startsWith("0");
    }

    @Test
    void operators_nameFunctionsThatExist() {
        var plus = Objects.requireNonNull(BuiltInOperators.exact("+", 23, 23));

        assertThat(BuiltInProcedures.get(plus.function()).name()).isEqualTo("int4pl");
        assertThat(BuiltInCasts.of(23, 20)).isNotNull();
    }
}
