package dev.mainstay.server.movein;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.movein.LoginComparison.Demand;
import dev.mainstay.server.movein.LoginComparison.LoginRule;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoginComparisonTest {

    /// Reads rules such as `host 10.0.0.0/255.0.0.0 PASSWORD`, which semicolons separate.
    private static List<LoginRule> rules(String text) {
        return Arrays.stream(text.split("; ", -1))
                .map(rule -> rule.replaceFirst("^(\\S+ [^/ ]+) ", "$1/ ").split("[ /]", -1))
                .map(word -> new LoginRule(word[0], word[1], word[2], Demand.valueOf(word[3])))
                .toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    host 10.0.0.0/255.0.0.0 PASSWORD | host all PASSWORD | from 0.0.0.0 without
                    host 10.0.0.0/255.255.0.0 PASSWORD | host 10.0.0.0/255.0.0.0 PASSWORD | from 10.1.0.0
                    host 0.0.0.0/0.0.0.0 PASSWORD | host all PASSWORD | from :: without
                    host 10.1.2.3/255.255.255.255 REJECTED; host all PASSWORD | host all PASSWORD; host 10.1.2.3/255.255.255.255 REJECTED | from 10.1.2.3
                    hostssl all PASSWORD | host all PASSWORD | without TLS, the source rejects it
                    hostssl all IDENTITY | hostssl all CERTIFICATE | with TLS, the source asks for its own
                    host old.example REJECTED; host all PASSWORD | host all PASSWORD | old.example
                    host bad.example REJECTED; host 10.0.0.0/255.0.0.0 PASSWORD | host 10.0.0.0/255.0.0.0 PASSWORD | from 10.0.0.0 bad.example
                    host bad.example REJECTED; host samenet PASSWORD | host samenet PASSWORD | bad.example
                    host 10.1.0.0/255.255.0.0 REJECTED; host .corp.example PASSWORD | host .corp.example PASSWORD | from 10.1.0.0 .corp.example
                    host LOCALHOST REJECTED; host all PASSWORD | host all PASSWORD | from 127.0.0.1
                    host 10.0.0.5/255.0.0.255 REJECTED; host all PASSWORD | host 10.0.0.5/255.255.255.255 REJECTED; host all PASSWORD | 10.0.0.5 255.0.0.255
                    """)
    void aTargetThatAsksLess_isFound(String source, String target, String client) {
        assertThat(LoginComparison.findWidened(rules(source), rules(target), "0.0.0.0"))
                .contains(client);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    host all PASSWORD | hostssl 10.0.0.0/255.0.0.0 IDENTITY | 0.0.0.0
                    host 0.0.0.0/0.0.0.0 PASSWORD; host ::/:: PASSWORD | host all PASSWORD | 0.0.0.0
                    host 10.0.0.0/255.128.0.0 PASSWORD; host 10.128.0.0/255.128.0.0 PASSWORD | host 10.0.0.0/255.0.0.0 PASSWORD | 10.0.0.1
                    host app.example PASSWORD | host app.example PASSWORD | 0.0.0.0
                    host 127.0.0.1/255.255.255.255 PASSWORD | host all PASSWORD | 127.0.0.1
                    host 127.0.0.1/255.255.255.255 PASSWORD; host ::1/ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff PASSWORD | host localhost PASSWORD | 0.0.0.0
                    host samehost PASSWORD | host all PASSWORD | 127.0.0.1
                    """)
    void aTargetThatAsksAsMuch_passes(String source, String target, String listening) {
        assertThat(LoginComparison.findWidened(rules(source), rules(target), listening)).isNull();
    }
}
