package dev.mainstay.server.movein;

import static dev.mainstay.server.movein.SqlConnection.literal;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import com.google.common.net.InetAddresses;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the logins to the moved database that the target's `pg_hba.conf` admits more easily than
/// the source's. No move copies that file, so the two are compared by their effect.
///
/// For each role, it tries the addresses at which a network of either file begins or ends, with and
/// without TLS. Between two such addresses the same rules match.
final class LoginComparison {
    private static final String FILE = "pg_hba.conf";

    /// Each role's rules for the database, in the file's order. The last column is a [Demand].
    private static final String RULES =
            """
            WITH RECURSIVE belongs (name, role) AS (
                    SELECT rolname::text, oid FROM pg_roles WHERE rolcanlogin
                    UNION SELECT name, roleid FROM belongs JOIN pg_auth_members ON member = role),
                logins AS (
                    SELECT name, array_agg(pg_get_userbyid(role)::text) AS groups, %s::text AS db
                    FROM belongs GROUP BY name)
            SELECT name, type, address, netmask, CASE
                    WHEN auth_method = 'reject' THEN 'REJECTED'
                    WHEN auth_method NOT IN ('trust', 'password', 'md5', 'scram-sha-256')
                        OR options::text ~ 'clientcert=verify-full' THEN 'IDENTITY'
                    WHEN options::text ~ 'clientcert=' THEN 'CERTIFICATE' ELSE 'PASSWORD' END
            FROM (SELECT *, row_number() OVER () AS place FROM pg_hba_file_rules) rules, logins
            WHERE type IN ('host', 'hostssl', 'hostnossl', 'hostnogssenc')
                AND EXISTS (SELECT FROM unnest(user_name) word WHERE CASE left(word, 1)
                    WHEN '+' THEN substr(word, 2) = ANY (groups)
                    WHEN '/' THEN name ~ substr(word, 2) ELSE word IN ('all', name) END)
                AND EXISTS (SELECT FROM unnest(database) word WHERE CASE
                    WHEN word = 'sameuser' THEN name = db
                    WHEN word IN ('samerole', 'samegroup') THEN db = ANY (groups)
                    WHEN left(word, 1) = '/' THEN db ~ substr(word, 2) ELSE word IN ('all', db) END)
            ORDER BY place
            """;

    private static final Set<String> OWN_HOST = Set.of("localhost", "samehost", "samenet");

    /// What a rule asks of a client, the least first.
    enum Demand {
        /// `trust` counts too: whoever is trusted on the target can be any role there.
        PASSWORD("admits it"),
        CERTIFICATE("asks for a certificate"),
        IDENTITY("asks for its own certificate, or another service"),
        REJECTED("rejects it");

        final String words;

        Demand(String words) {
            this.words = words;
        }
    }

    /// @param address a host name or a keyword if `netmask` is empty
    record LoginRule(String type, String address, String netmask, Demand demand) {
        /// @param host an address; or a name, which matches itself and the rules for all addresses
        boolean matches(String host, boolean isEncrypted) {
            if (type.equals(isEncrypted ? "hostnossl" : "hostssl")) {
                return false;
            }
            if (netmask.isEmpty()) {
                return address.equals("all")
                        || address.equals(host)
                        || (OWN_HOST.contains(address) && isLoopback(host));
            }
            var mask = number(netmask);
            if (!InetAddresses.isInetAddress(host)) {
                return mask.signum() == 0;
            }
            return host.contains(":") == address.contains(":")
                    && number(host).and(mask).equals(number(address).and(mask));
        }

        /// Returns the first address of the rule's network, and the one after its last.
        Stream<String> bounds() {
            if (netmask.isEmpty()) {
                return Stream.of(address).filter(name -> !name.equals("all"));
            }
            int bits = address.contains(":") ? 128 : 32;
            var mask = number(netmask);
            var first = number(address).and(mask);
            return Stream.of(first, first.add(BigInteger.ONE.shiftLeft(bits).subtract(mask)))
                    .filter(one -> one.bitLength() <= bits)
                    .map(
                            bits == 32
                                    ? InetAddresses::fromIPv4BigInteger
                                    : InetAddresses::fromIPv6BigInteger)
                    .map(InetAddresses::toAddrString);
        }
    }

    private LoginComparison() {}

    /// @param database the name of the target's database; `target` may be in a scratch one
    /// @param kept the roles whose logins are the target's own business
    static void run(
            SqlConnection source,
            SqlConnection target,
            String database,
            Set<String> kept,
            Findings findings) {
        var listening = target.value("SHOW listen_addresses").replace("localhost", "127.0.0.1");
        if (!source.isTrue(
                "SELECT has_table_privilege('pg_hba_file_rules', 'select')"
                        + " AND has_function_privilege('pg_hba_file_rules()', 'execute')")) {
            if (!isLoopback(listening)) {
                findings.difference(
                        FILE,
                        "only a superuser can read the source's, and the target may admit clients"
                                + " that it keeps out: compare the two yourself");
            }
            return;
        }
        var wanted = read(source, source.address().database());
        var found = read(target, database);
        for (var role :
                source.column("SELECT rolname FROM pg_roles WHERE rolcanlogin ORDER BY 1")) {
            var widened =
                    findWidened(
                            wanted.getOrDefault(role, List.of()),
                            found.getOrDefault(role, List.of()),
                            listening);
            if (widened != null && !kept.contains(role)) {
                findings.difference(
                        FILE,
                        "if %s connects %s: give the nodes the source's rules in security.hba_file"
                                .formatted(Rule.ofRole(role), widened));
                return;
            }
        }
    }

    /// Describes a client of one role of which the target asks less, or returns null.
    ///
    /// @param listening the target's address. No other machine reaches a loopback address
    static @Nullable String findWidened(
            List<LoginRule> ofSource, List<LoginRule> ofTarget, String listening) {
        var hosts = new TreeSet<>(Set.of("0.0.0.0", "::"));
        Stream.concat(ofSource.stream(), ofTarget.stream())
                .flatMap(LoginRule::bounds)
                .forEach(hosts::add);
        for (var host : isLoopback(listening) ? Set.of(listening) : hosts) {
            for (boolean isEncrypted : List.of(false, true)) {
                var before = demand(ofSource, host, isEncrypted);
                var after = demand(ofTarget, host, isEncrypted);
                if (after.compareTo(before) < 0) {
                    return "from %s %s TLS, the source %s, and the target %s"
                            .formatted(
                                    host,
                                    isEncrypted ? "with" : "without",
                                    before.words,
                                    after.words);
                }
            }
        }
        return null;
    }

    private static Map<String, List<LoginRule>> read(SqlConnection server, String database) {
        return server.rows(RULES.formatted(literal(database))).stream()
                .collect(
                        groupingBy(
                                List::getFirst,
                                mapping(
                                        row ->
                                                new LoginRule(
                                                        row.get(1),
                                                        row.get(2),
                                                        row.get(3),
                                                        Demand.valueOf(row.get(4))),
                                        toList())));
    }

    private static Demand demand(List<LoginRule> rules, String host, boolean isEncrypted) {
        return rules.stream()
                .filter(rule -> rule.matches(host, isEncrypted))
                .map(LoginRule::demand)
                .findFirst()
                .orElse(Demand.REJECTED);
    }

    private static boolean isLoopback(String host) {
        return InetAddresses.isInetAddress(host)
                && InetAddresses.forString(host).isLoopbackAddress();
    }

    private static BigInteger number(String address) {
        return InetAddresses.toBigInteger(InetAddresses.forString(address));
    }
}
