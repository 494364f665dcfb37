package dev.mainstay.sql.type.calendar;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ZonesTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "europe/berlin | 1700000000 | 3600 | CET",
                "Europe/Berlin | 1720000000 | 7200 | CEST",
                "Europe/Berlin | 4086000000 | 7200 | CEST",
                "America/New_York | -850000000 | -14400 | EWT",
                "Europe/Berlin | -5000000000 | 3208 | LMT",
                "Asia/Dubai | 0 | 14400 | +04",
                "EST | 0 | -18000 | EST",
                "foo3:30 | 0 | -12600 | FOO",
                "<+02>-2 | 0 | 7200 | +02",
                "CET-1CEST,M3.5.0,M10.5.0/3 | 1720000000 | 7200 | CEST",
                "CET-1CEST,M3.5.0,M10.5.0/3 | 1711846799 | 3600 | CET",
                "CET-1CEST,M3.5.0,M10.5.0/3 | 1711846800 | 7200 | CEST",
                "AEST-10AEDT,M10.1.0,M4.1.0/3 | 1700000000 | 39600 | AEDT",
                "EST5EDT4 | 1720000000 | -14400 | EDT",
            })
    void zone_hasOffsetAndAbbreviation(String name, long moment, int offset, String abbreviation) {
        var zone = Objects.requireNonNull(Zones.find(name));

        assertThat(zone.at(moment).offset()).isEqualTo(offset);
        assertThat(zone.at(moment).abbreviation()).isEqualTo(abbreviation);
    }

    @Test
    void nonsense_isNoZone() {
        assertThat(Zones.find("Europe/Nowhere")).isNull();
        assertThat(Zones.find("EST5EDT,M13.1.0,M1.1.0")).isNull();
    }

    @Test
    void localTimes_atChanges_areReadAsPostgresDoes() {
        var berlin = Objects.requireNonNull(Zones.find("Europe/Berlin"));

        // 2024-03-31 02:30 does not exist, 2024-10-27 02:30 occurs twice.
        assertThat(berlin.atLocal(1711852200).offset()).isEqualTo(3600);
        assertThat(berlin.atLocal(1729996200).offset()).isEqualTo(3600);
    }
}
