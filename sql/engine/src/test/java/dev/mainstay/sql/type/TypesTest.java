package dev.mainstay.sql.type;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.error.SqlException;
import org.junit.jupiter.api.Test;

class TypesTest {

    @Test
    void types_areThoseOfPostgres() {
        assertThat(Types.all()).hasSize(463);
        assertThat(Types.get(Oids.INT4_ARRAY).isArray()).isTrue();
        assertThat(Types.get(Oids.NAME).isArray()).isFalse();
    }

    @Test
    void catalogRows_haveTheirColumns() {
        var codec = (RecordCodec) Types.get(71).codec();

        assertThat(codec.fields()).hasSize(32);
        assertThat(codec.fields().get(1).type().name()).isEqualTo("name");
    }

    @Test
    void aTypeThatNobodyBuilt_saysSo() {
        assertThatThrownBy(() -> Types.get(Oids.POINT).codec().parse("(1,2)", -1, Formats.DEFAULT))
                .isInstanceOf(SqlException.class)
                .hasMessage("type point is not supported yet");
    }
}
