package dev.mainstay.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.mainstay.server.security.Credentials.Source;
import dev.mainstay.server.security.hba.HbaFile;
import dev.mainstay.server.security.hba.HbaRule;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The nodes and addresses that a test of a running node cannot have.
class AccessControlTest {

    private static final InetAddress NEAR = InetAddress.ofLiteral("127.0.0.1");
    private static final InetAddress FAR = InetAddress.ofLiteral("192.0.2.1");

    @TempDir private Path folder;

    /// A superuser, and a user with etcd's role root. A token is its user's name.
    private record TwoAccounts(boolean isAuthEnabled) implements AccountDirectory {
        @Override
        public boolean hasPasswords() {
            return true;
        }

        @Override
        public List<String> superusers() {
            return List.of("postgres");
        }

        @Override
        public Account find(String name) {
            return new Account(name.equals("postgres"), true, List.of("root"), false, false);
        }

        @Override
        public boolean isMember(String name, String group) {
            return group.equals("admins");
        }

        @Override
        public String userOf(String token) {
            return token;
        }

        @Override
        public boolean isPassword(String name, String password, String from) {
            return false;
        }
    }

    private static AccessControl access(Authenticators node, boolean isAuthEnabled) {
        return new AccessControl(node, new TwoAccounts(isAuthEnabled), new LoginThrottle());
    }

    /// Returns the rights beyond those to log in.
    private static String rights(
            AccessControl access, InetAddress from, boolean isEncrypted, @Nullable String token) {
        var caller =
                access.identify(
                        new Credentials(from, isEncrypted, null, token, null, Source.DIRECT));
        return Arrays.stream(Right.values())
                .filter(right ->
                        right.compareTo(Right.STATUS) >= 0 && access.refusal(caller, right) == null)
                .map(Right::name)
                .collect(Collectors.joining(" "));
    }

    private HbaFile rules(String text) throws IOException {
        return HbaFile.open(Files.writeString(folder.resolve("hba"), text));
    }

    @Test
    void anInsecureNode_opensItsKeys_butNotSql_toEveryAddress() {
        var node = new Authenticators("db1", true, null, true, null, null);
        var client = new HbaRule.Client(NEAR, false, "postgres", "postgres", _ -> true);

        assertThat(AccessControl.of(node).sqlRule(client))
                .extracting(HbaRule::method)
                .isEqualTo("scram-sha-256");
        for (var from : List.of(NEAR, FAR)) {
            assertThat(rights(AccessControl.of(node), from, false, null))
                    .isEqualTo("STATUS METRICS KEYS MANAGE_KEYS MANAGE_CLUSTER MEMBER");
            assertThat(rights(access(node, false), from, false, null))
                    .isEqualTo("STATUS METRICS KEYS MEMBER");
        }
    }

    @Test
    void aLocalNode_givesSqlsData_onlyToThoseWhomSqlTrusts() throws IOException {
        var trusting =
                new Authenticators(
                        "localhost",
                        false,
                        null,
                        true,
                        null,
                        rules("host all postgres 127.0.0.1/32 trust"));
        var asking =
                new Authenticators(
                        "localhost",
                        false,
                        null,
                        true,
                        null,
                        rules("host all all all scram-sha-256"));

        assertThat(rights(access(trusting, false), NEAR, false, null)).contains("ADMINISTER");
        assertThat(rights(access(trusting, true), NEAR, false, "keeper")).contains("ADMINISTER");
        assertThat(rights(access(asking, false), NEAR, false, null))
                .isEqualTo("STATUS METRICS KEYS MEMBER");
        assertThat(rights(access(asking, true), NEAR, false, "keeper"))
                .contains("MANAGE_KEYS")
                .doesNotContain("ADMINISTER");
        assertThat(rights(access(asking, true), NEAR, false, "postgres")).contains("ADMINISTER");
    }

    @Test
    void aSuperusersPassword_opensSqlsData_onlyWhereTheRulesOfSqlTakeIt() throws IOException {
        var tls = Tls.open(new OwnAuthority(folder).first());
        Map.of(
                        "host all +admins all scram-sha-256", true,
                        "host all +others all scram-sha-256", false,
                        "host all postgres 127.0.0.1/32 scram-sha-256", false,
                        "host all postgres all reject", false,
                        "hostssl all all all cert", false,
                        "hostssl all all all scram-sha-256 clientcert=verify-ca", false)
                .forEach((rule, isAdmitted) -> {
                    var file = assertDoesNotThrow(() -> rules(rule));
                    var node = new Authenticators("db1", true, tls, true, null, file);
                    assertThat(rights(access(node, true), FAR, true, "postgres"))
                            .as(rule)
                            .endsWith(isAdmitted ? "ADMINISTER" : "MANAGE_KEYS");
                });
    }

    @Test
    void anotherMachine_needsTls_evenWithAPassword() throws IOException {
        var tls = Tls.open(new OwnAuthority(folder).first());
        var access = access(new Authenticators("db1", true, tls, true, null, null), true);

        assertThat(rights(access, FAR, false, "postgres")).isEmpty();
        assertThat(rights(access, FAR, true, null)).isEmpty();
        assertThat(rights(access, FAR, true, "keeper"))
                .isEqualTo("STATUS METRICS KEYS MANAGE_KEYS");
    }

    @Test
    void aBrowser_isKnownWithoutAnOrigin_andTheNodeByItsNames() {
        var access =
                AccessControl.of(new Authenticators("db1.example", true, null, true, null, null));

        for (var host : List.of("DB1.example:7403", "localhost", "[::1]:7401", "192.0.2.1:7401")) {
            assertThat(access.source(Map.of("Host", host, "User-Agent", "Mozilla/5.0")::get))
                    .isEqualTo(Source.DIRECT);
        }
        var foreign = "db1.example.other.example";
        assertThat(access.source(Map.of("Host", foreign)::get)).isEqualTo(Source.INDIRECT);
        assertThat(access.source(Map.of("Host", foreign, "User-Agent", "Mozilla/5.0")::get))
                .isEqualTo(Source.FOREIGN_PAGE);
        assertThat(access.source(Map.of("Host", "localhost", "Origin", "null")::get))
                .isEqualTo(Source.FOREIGN_PAGE);
    }

    @Test
    void aRouteWithoutARight_isRefusedEvenOnALocalNode() {
        var access = AccessControl.of(Authenticators.LOCAL);
        var caller = access.identify(new Credentials(NEAR, false, null, null, null, Source.DIRECT));

        assertThat(access.refusal(caller, Right.ofMethod("etcdserverpb.KV/New")))
                .isEqualTo(Refusal.UNDECLARED);
        assertThat(access.refusal(caller, Right.ofPage("/new"))).isEqualTo(Refusal.UNDECLARED);
    }
}
