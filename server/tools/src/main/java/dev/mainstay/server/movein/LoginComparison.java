package dev.mainstay.server.movein;

import static dev.mainstay.server.movein.SqlConnection.literal;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import com.google.common.net.InetAddresses;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the logins to the moved database that the target's `pg_hba.conf` admits more easily than
/// the source's. No move copies that file, so the two are compared by their effect.
///
/// For each role, it tries the addresses at which a network of either file begins or ends, with and
/// without TLS. Between two such addresses the same rules match. Nothing is looked up, so a client
/// at any address may have any of the host names. Two names suffice: one for the rule of each side.
final class LoginComparison {
    private static final String FILE = "pg_hba.conf";

    private static final Set<String> OWN_HOST = Set.of("localhost", "samehost", "samenet");
    private static final List<String> LOOPBACK = List.of("127.0.0.1", "::1");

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
        /// @param names the client's host names, as [#name] gives them
        boolean matches(String host, List<String> names, boolean isEncrypted) {
            if (type.equals(isEncrypted ? "hostnossl" : "hostssl")) {
                return false;
            }
            if (!isNetwork()) {
                return address.equals("all")
                        || names.contains(name())
                        || (OWN_HOST.contains(name()) && LOOPBACK.contains(host));
            }
            var mask = number(netmask);
            return host.contains(":") == address.contains(":")
                    && number(host).and(mask).equals(number(address).and(mask));
        }

        /// Returns false for a name, and for a mask with gaps, which is treated like a name.
        boolean isNetwork() {
            return !netmask.isEmpty() && size().bitCount() == 1;
        }

        String name() {
            return (address + " " + netmask).strip().toLowerCase(Locale.ROOT);
        }

        private int bits() {
            return address.contains(":") ? 128 : 32;
        }

        private BigInteger size() {
            return BigInteger.ONE.shiftLeft(bits()).subtract(number(netmask));
        }

        /// Returns the first address of the rule's network, and the one after its last.
        Stream<String> bounds() {
            int bits = bits();
            var first = number(address).and(number(netmask));
            return Stream.of(first, first.add(size()))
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
        for (var server : List.of(source, target)) {
            var line =
                    server.value(
                            "SELECT min(line_number) FROM pg_hba_file_rules WHERE error IS NOT"
                                    + " NULL");
            if (!line.isEmpty()) {
                findings.difference(
                        FILE,
                        "line %s of the %s's has an error, so other rules are in force: correct it"
                                .formatted(line, server.address().side()));
                return;
            }
        }
        var wanted = read(source, source.address().database(), source.majorVersion() >= 16);
        var found = read(target, database, true);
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
        var names = new TreeSet<>(Set.of(""));
        for (var rule : Iterables.concat(ofSource, ofTarget)) {
            if (rule.isNetwork()) {
                rule.bounds().forEach(hosts::add);
            } else if (OWN_HOST.contains(rule.name())) {
                hosts.addAll(LOOPBACK);
            }
            if (!rule.isNetwork() && !Set.of("all", "localhost").contains(rule.name())) {
                names.add(rule.name());
            }
        }
        boolean isLocal = isLoopback(listening);
        for (var host : isLocal ? Set.of(listening) : hosts) {
            for (var pair : isLocal ? Set.of(List.of("")) : Sets.cartesianProduct(names, names)) {
                for (boolean isEncrypted : List.of(false, true)) {
                    var before = demand(ofSource, host, pair, isEncrypted);
                    var after = demand(ofTarget, host, pair, isEncrypted);
                    if (after.compareTo(before) < 0) {
                        return "from %s %s TLS, the source %s, and the target %s"
                                .formatted(
                                        (host + " " + String.join(" ", new TreeSet<>(pair)).strip())
                                                .strip(),
                                        isEncrypted ? "with" : "without",
                                        before.words,
                                        after.words);
                    }
                }
            }
        }
        return null;
    }

    /// Returns each role's rules for the database, in the file's order.
    private static Map<String, List<LoginRule>> read(
            SqlConnection server, String database, boolean hasPatterns) {
        var query =
                """
                WITH RECURSIVE belongs (name, role) AS (
                        SELECT rolname::text, oid FROM pg_roles WHERE rolcanlogin
                        UNION SELECT name, roleid FROM belongs JOIN pg_auth_members ON member = role),
                    logins AS (
                        SELECT name, array_agg(pg_get_userbyid(role)::text) AS groups, %1$s::text AS db
                        FROM belongs GROUP BY name)
                SELECT name, type, address, netmask, CASE
                        WHEN auth_method = 'reject' THEN 'REJECTED'
                        WHEN auth_method NOT IN ('trust', 'password', 'md5', 'scram-sha-256')
                            OR options::text ~ 'clientcert=verify-full' THEN 'IDENTITY'
                        WHEN options::text ~ 'clientcert=' THEN 'CERTIFICATE' ELSE 'PASSWORD' END
                FROM (SELECT *, row_number() OVER () AS place FROM pg_hba_file_rules) rules, logins
                WHERE type IN ('host', 'hostssl', 'hostnossl', 'hostnogssenc')
                    AND EXISTS (SELECT FROM unnest(user_name) word WHERE CASE
                        WHEN left(word, 1) = '+' THEN substr(word, 2) = ANY (groups)
                        WHEN left(word, 1) = '/' AND %2$s THEN name ~ substr(word, 2)
                        ELSE word IN ('all', name) END)
                    AND EXISTS (SELECT FROM unnest(database) word WHERE CASE
                        WHEN word = 'sameuser' THEN name = db
                        WHEN word IN ('samerole', 'samegroup') THEN db = ANY (groups)
                        WHEN left(word, 1) = '/' AND %2$s THEN db ~ substr(word, 2)
                        ELSE word IN ('all', db) END)
                ORDER BY place
                """
                        .formatted(literal(database), hasPatterns);
        return server.rows(query).stream()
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

    private static Demand demand(
            List<LoginRule> rules, String host, List<String> names, boolean isEncrypted) {
        return rules.stream()
                .filter(rule -> rule.matches(host, names, isEncrypted))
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
