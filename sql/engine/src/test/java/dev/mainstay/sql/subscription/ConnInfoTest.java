package dev.mainstay.sql.subscription;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.error.SqlException;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConnInfoTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "host=a,::1,c port = 1,2,  user='a b' password='it\\'s+\\\\' dbname=x dbname=d\\ b"
                        + " sslmode=require",
                "postgresql://a%20b:it's+%5C@a:1,[::1]:2,c/d%20b?sslmode=require",
                "postgres:///x?host=a,::1,c&port=1,2,&user=a%20b&password=it's+%5C&dbname=d%20b&ssl=true"
            })
    void bothForms_giveTheSameOptions(String text) {
        var info = ConnInfo.parse(text);

        assertThat(info.addresses())
                .containsExactly(
                        new ConnInfo.Address("a", 1),
                        new ConnInfo.Address("::1", 2),
                        new ConnInfo.Address("c", 5432));
        assertThat(Stream.of("user", "password", "dbname", "sslmode").map(info::get))
                .containsExactly("a b", "it's+\\", "d b", "require");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    x | 42601 | missing "=" after "x" in connection info string
                    nothing=1 | 42601 | invalid connection option "nothing"
                    dbname='x | 42601 | unterminated quoted string in connection info string
                    postgresql://h/d?nothing=1 | 42601 | invalid URI query parameter: "nothing"
                    postgresql://h/%zz | 42601 | invalid percent-encoded token: "%zz"
                    host=h sslcrl=f | 0A000 | "sslcrl"
                    host=h gssencmode=require | 0A000 | "gssencmode=require"
                    host=a,b,c port=1,2 | 08006 | could not match 2 port numbers to 3 hosts
                    host=h port=70000 | 08006 | invalid port number
                    dbname=d | 08006 | is no host name
                    host=h/d?socketFactory=x | 08006 | is no host name
                    """)
    void whatCannotBeHonoured_isRefused(String text, String code, String message) {
        assertThatThrownBy(() -> ConnInfo.parse(text).addresses())
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        SqlException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
