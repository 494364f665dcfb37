package dev.mainstay.server.security.hba;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.server.security.hba.HbaRule.Client;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HbaRulesTest {

    /// What PostgreSQL 18 shows of the same rows, and the refusals of what only it can do.
    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '\'',
            delimiter = '|',
            textBlock =
                    """
                    host all all 10.1.2.3/33 trust | invalid CIDR mask in address "10.1.2.3/33"
                    host all all db1/24 trust | specifying both host name and CIDR mask is invalid: "db1/24"
                    host all all 10.1.2.3/24 foo | invalid authentication method "foo"
                    host all all 10.1.2.3/24 | end-of-line before authentication method
                    host all all | end-of-line before IP address specification
                    host all | end-of-line before role specification
                    host | end-of-line before database specification
                    bad all all trust | invalid connection type "bad"
                    host all all all trust clientcert=1 | clientcert can only be configured for "hostssl" rows
                    host all all 1.2.3.4/8 peer | peer authentication is only supported on local sockets
                    host all all 1.2.3.4/8 md5 x | authentication option not in name=value format: x
                    host all all 1.2.3.4/8 md5 x=y | unrecognized authentication option name: "x"
                    hostssl all all 1.2.3.4/8 cert map=m | maps of user names are not supported: map=m
                    host all @none all trust | could not open file "none": No such file or directory
                    include none | could not open file "none": No such file or directory
                    include_dir none | could not open directory "none"
                    include_dir "" | empty configuration directory name
                    include a b | invalid connection type "include"
                    host all /( all reject | invalid regular expression "(": parentheses () not balanced
                    host "/[a" all all reject | invalid regular expression "[a": brackets [] not balanced
                    host all all all oauth | invalid authentication method "oauth": not supported by this build
                    hostssl all all all cert clientname=DN | clientname=DN is not supported by this build
                    host all all all md5 clientname=CN | clientname can only be configured for "hostssl" rows
                    host all all "1.2.3.4/8 trust | invalid CIDR mask in address "1.2.3.4/8 trust"
                    host all,b all,c all,d all trust | multiple values specified for host address
                    host all all 1.2.3.4 ffff:: trust | IP address and mask do not match
                    host all all 10.1.2.3 trust | invalid IP mask "trust": Name or service not known
                    host all all all trust,reject | multiple values specified for authentication type
                    host all all 0.0.0.0/0 cert | cert authentication is only supported on hostssl connections
                    """)
    void wrongRows_areExplained(String row, String error) {
        assertThat(HbaRules.parse("# first\n" + row).firstError())
                .isEqualTo("pg_hba.conf, line 2: " + error);
    }

    private static String method(HbaRules rules, String address, String user, boolean isEncrypted) {
        return method(rules, InetAddress.ofLiteral(address), user, isEncrypted);
    }

    private static String method(
            HbaRules rules, InetAddress from, String user, boolean isEncrypted) {
        var client = new Client(from, isEncrypted, user, "postgres", "staff"::equals);
        var rule = rules.find(client);
        return rule == null ? "none" : rule.method();
    }

    @Test
    void theFirstMatchingRow_applies() {
        var rules =
                HbaRules.parse(
                        """
                        local all all trust
                        hostnossl all all 10.0.0.0/8 reject # in the clear
                        host postgres "all",eve 10.0.0.0 255.255.0.0 md5
                        host sameuser all all trust
                        host all \\
                          +staff ::/0 cert
                        hostssl all +staff ::/0 password
                        """);

        assertThat(rules.firstError()).startsWith("pg_hba.conf, line 5: cert authentication");
        assertThat(method(rules, "10.0.1.1", "eve", false)).isEqualTo("reject");
        assertThat(method(rules, "10.0.1.1", "eve", true)).isEqualTo("md5");
        assertThat(method(rules, "10.1.1.1", "eve", true)).isEqualTo("none");
        assertThat(method(rules, "10.0.1.1", "bob", true)).isEqualTo("none");
        assertThat(method(rules, "::1", "postgres", true)).isEqualTo("trust");
        assertThat(method(rules, "::1", "bob", true)).isEqualTo("password");
        assertThat(method(HbaRules.STANDARD, "127.0.0.9", "bob", false)).isEqualTo("trust");
    }

    @Test
    void listsOfNames_comeFromFiles_thatAreReadAgainWhenTheyChange(@TempDir Path folder)
            throws IOException {
        var file = folder.resolve("hba");
        Files.writeString(file, "host all eve,@lists/staff all trust");
        var staff = Files.createDirectory(folder.resolve("lists")).resolve("staff");
        Files.writeString(staff, "an\\\nn # the first\n@more\n");
        Files.writeString(folder.resolve("lists/more"), "bob, \"@carl\"");
        var known = HbaFile.open(file);
        for (var user : List.of("eve", "ann", "bob", "@carl")) {
            assertThat(method(known.rules(), "10.0.0.1", user, false)).isEqualTo("trust");
        }

        Files.writeString(staff, "");
        known.reload();

        assertThat(method(known.rules(), "10.0.0.1", "bob", false)).isEqualTo("none");
    }

    /// Whether PostgreSQL 18 applies the same rule to a client of the database `postgres`.
    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '\'',
            delimiter = '|',
            textBlock =
                    """
                    all "/^former_.*" all | former_staff | true
                    all /^former_ all | reformer_x | false
                    all ann,/mer_ all | reformer_x | true
                    all /^FORMER all | former | false
                    all /(?i)^FORMER all | former | true
                    all "/^[[:alpha:]]{2,3}\\y" all | bob | true
                    all /^.$ all | é | false
                    all /^..$ all | é | true
                    all /^é$ all | é | true
                    all / all | bob | true
                    /^post all all | bob | true
                    /^gres all all | bob | false
                    replication all all | bob | false
                    all "+staff" all | bob | false
                    all all "all" | bob | false
                    all all "samehost" | bob | false
                    all all samehost | bob | true
                    all all samenet | bob | true
                    all all 127.1/32 | bob | true
                    all all 0177.0.0.1/32 | bob | true
                    all all 0127.0.0.1/32 | bob | false
                    all all 0x7f000001 0xff000000 | bob | true
                    all all 127.0.0.0/+008 | bob | true
                    all all ::ffff:127.0.0.1/0 | bob | false
                    all all fe80::1%lo/64 | bob | false
                    """)
    void patternsKeywordsAndAddresses_matchAsInPostgres(String fields, String user, boolean isMatch)
            throws UnknownHostException {
        var rules = HbaRules.parse("host " + fields + " reject\nhost all all all trust");
        var from = InetAddress.getByAddress("client", new byte[] {127, 0, 0, 1});

        assertThat(rules.firstError()).isNull();
        assertThat(method(rules, from, user, false)).isEqualTo(isMatch ? "reject" : "trust");
    }

    @Test
    void includedFiles_standWhereTheyAreNamed_andMayAppearLater(@TempDir Path folder)
            throws IOException {
        var file = folder.resolve("hba");
        Files.writeString(file, "include_if_exists first\ninclude_dir rules\ninclude last");
        Files.writeString(folder.resolve("last"), "host all all all trust");
        var rules = folder.resolve("rules");
        Files.createDirectories(rules.resolve("folder.conf"));
        Files.writeString(rules.resolve("b.conf"), "host all ann,bob all password");
        Files.writeString(rules.resolve("a.conf"), "host all @names all md5");
        Files.writeString(rules.resolve("names"), "ann");
        Files.writeString(rules.resolve(".hidden.conf"), "no rule");
        var known = HbaFile.open(file);
        assertThat(List.of("ann", "bob", "eve"))
                .map(user -> method(known.rules(), "10.0.0.1", user, false))
                .containsExactly("md5", "password", "trust");

        Files.writeString(folder.resolve("first"), "host all ann all reject");
        Files.writeString(rules.resolve("c.conf"), "host all eve all reject");
        known.reload();
        assertThat(List.of("ann", "bob", "eve"))
                .map(user -> method(known.rules(), "10.0.0.1", user, false))
                .containsExactly("reject", "password", "reject");

        Files.writeString(rules.resolve("c.conf"), "\ninclude c.conf");
        known.reload();
        assertThat(method(known.rules(), "10.0.0.1", "eve", false)).isEqualTo("reject");
        assertThatThrownBy(() -> HbaFile.open(file))
                .hasMessageStartingWith(rules.resolve("c.conf") + ", line 2: ")
                .hasMessageEndingWith("maximum nesting depth exceeded");
    }

    @Test
    void aFileWithoutRules_isRefused(@TempDir Path folder) throws IOException {
        var file = Files.writeString(folder.resolve("hba"), "# nothing");

        assertThatThrownBy(() -> HbaFile.open(file)).hasMessageEndingWith("contains no entries");
    }

    private static @Nullable String netmask(HbaRule row) {
        return row.network() == null ? null : row.network().netmask();
    }

    @Test
    void masks_areShownAsPostgresShowsThem() {
        var rows = HbaRules.parse("host a b ::1/64 trust\nhost a b 1.2.3.4/9 trust").rows();

        assertThat(rows)
                .extracting(HbaRulesTest::netmask)
                .containsExactly("ffff:ffff:ffff:ffff::", "255.128.0.0");
    }

    private static String called(HbaRules rules, String name) throws UnknownHostException {
        var address = InetAddress.getByAddress(name, new byte[] {10, 0, 0, 1});
        return method(rules, address, "eve", false);
    }

    @Test
    void aHost_isKnownByItsName() throws UnknownHostException {
        var rules =
                HbaRules.parse(
                        """
                        host all all other.example trust
                        host all all node.example md5
                        host all all .example password
                        """);
        assertThat(rules.firstError()).isNull();

        assertThat(called(rules, "Node.Example")).isEqualTo("md5");
        assertThat(called(rules, "db.example")).isEqualTo("password");
        assertThat(called(rules, "example")).isEqualTo("none");
    }
}
