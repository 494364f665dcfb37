package dev.mainstay.server.cli.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.cli.CommandOutput;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What a container does with the parameters of `postgres -c`.
class ContainerParametersTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            textBlock =
                    """
                    timezone=Europe/Berlin apply
                    search_path=shop,public apply
                    max_connections=200 apply
                    ha.archive=file:///archive apply
                    synchronous_standby_names=* apply
                    shared_preload_libraries=pg_stat_statements apply
                    wal_level=logical holds
                    listen_addresses=* holds
                    fsync=off skip
                    shared_buffers=1GB skip
                    max_wal_size=4GB skip
                    logging_collector=on skip
                    """)
    void aParameter_isApplied_unlessNothingDependsOnIt(String parameter, String verdict) {
        assertThat(CommandOutput.of(0, "check-parameters", "--", parameter).strip())
                .isEqualTo(verdict);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "statment_timeout=1s",
                "app.tenant=7",
                "ha.arhive=file:///archive",
                "timezone=Nowhere",
                "standard_conforming_strings=off",
                "shared_preload_libraries=pgaudit",
                "listen_addresses=localhost",
                "ssl_ca_file=/certificates/ca.crt",
                "ssl_min_protocol_version=TLSv1.3",
                "archive_mode=on",
                "primary_conninfo=host=db1",
                "transaction_read_only=on"
            })
    void aParameterThatWouldNotBeObeyed_failsTheStart(String parameter) {
        assertThat(CommandOutput.of(1, "check-parameters", "--", "work_mem=8MB", parameter))
                .contains("-c " + parameter.replaceFirst("=.*", "") + " is refused");
    }
}
