package dev.mainstay.server.security;

import java.io.IOException;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Judges a node's certificate as its peers will, before a handshake depends on the answer.
final class CertificateCheck {

    /// Shorter than the 30 days at which the usual tools renew a certificate.
    private static final Duration WARN_AHEAD = Duration.ofDays(28);

    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    enum Defect {
        NOT_YET_VALID,
        EXPIRED,
        REVOKED,
        NO_SERVER_USE,
        NO_CLIENT_USE,
        WRONG_NAME,
        UNKNOWN_ISSUER,
        OTHER
    }

    private final X509Certificate[] chain;
    private final List<X509Certificate> members;
    private final List<X509Certificate> clients;
    private final Revocations revoked;

    /// The node's certificate and its issuers, up to an authority of the members if there is one.
    private final List<X509Certificate> path = new ArrayList<>();

    /// @param members the authorities of members
    /// @param clients the authorities of clients
    CertificateCheck(
            List<X509Certificate> chain,
            List<X509Certificate> members,
            List<X509Certificate> clients,
            Revocations revoked) {
        this.chain = chain.toArray(X509Certificate[]::new);
        this.members = members;
        this.clients = clients;
        this.revoked = revoked;
        for (var next = chain.getFirst(); next != null; next = findIssuer(next)) {
            path.add(next);
        }
    }

    private @Nullable X509Certificate findIssuer(X509Certificate subject) {
        if (members.contains(subject)) {
            return null;
        }
        return Stream.concat(members.stream(), Stream.of(chain))
                .filter(issuer -> !path.contains(issuer) && hasSigned(issuer, subject))
                .max(
                        Comparator.<X509Certificate, Boolean>comparing(members::contains)
                                .thenComparing(CertificateCheck::end))
                .orElse(null);
    }

    private static boolean hasSigned(X509Certificate issuer, X509Certificate subject) {
        if (!issuer.getSubjectX500Principal().equals(subject.getIssuerX500Principal())) {
            return false;
        }
        try {
            subject.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    /// Returns a sentence for each defect.
    ///
    /// @param host the name by which other members call this node with TLS; null if none does
    Map<Defect, String> defects(Instant now, @Nullable String host) {
        var found = new EnumMap<Defect, String>(Defect.class);
        for (var certificate : path) {
            var begin = certificate.getNotBefore().toInstant();
            if (now.isBefore(begin)) {
                found.putIfAbsent(
                        Defect.NOT_YET_VALID, name(certificate) + " is not valid before " + begin);
            }
            if (!now.isBefore(end(certificate))) {
                found.putIfAbsent(
                        Defect.EXPIRED, name(certificate) + " expired on " + end(certificate));
            }
        }
        try {
            revoked.check(chain);
        } catch (CertificateException e) {
            found.put(Defect.REVOKED, String.valueOf(e.getMessage()));
        }
        if (!Tls.allows(chain[0], Tls.SERVER_AUTH)) {
            found.put(Defect.NO_SERVER_USE, name(chain[0]) + " lacks the use serverAuth");
        }
        if (host != null) {
            addMemberDefects(found, host);
        }
        return found;
    }

    private void addMemberDefects(Map<Defect, String> found, String host) {
        var own = name(chain[0]);
        if (!Tls.allows(chain[0], Tls.CLIENT_AUTH)) {
            found.put(Defect.NO_CLIENT_USE, own + " lacks the use clientAuth");
        }
        if (!members.contains(path.getLast())) {
            found.put(Defect.UNKNOWN_ISSUER, own + " has no chain to an authority of the members");
        }
        try {
            if (!isFor(chain, host)) {
                found.put(Defect.WRONG_NAME, own + " is not for " + host);
            }
            // The JDK checks the rest, such as key usage and constraints. It names only the first
            // defect, which must not hide the others. "UNKNOWN" is the key exchange of TLS 1.3.
            if (found.isEmpty()) {
                var trust = Tls.trust(members);
                trust.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
                trust.checkServerTrusted(chain, "UNKNOWN");
            }
        } catch (IOException | GeneralSecurityException e) {
            found.put(Defect.OTHER, own + " is not accepted: " + e.getMessage());
        }
    }

    /// Matches a host as HTTPS does (RFC 2818). Returns whether a chain's first certificate names a
    /// host.
    static boolean isFor(X509Certificate[] chain, String host) throws CertificateException {
        try {
            var address = InetAddress.ofLiteral(host);
            return names(chain, IP_ADDRESS).stream()
                    .map(InetAddress::ofLiteral)
                    .anyMatch(address::equals);
        } catch (IllegalArgumentException _) {
            var bare = host.replaceFirst("\\.$", "");
            var wildcard = bare.replaceFirst("^[^.]+\\.", "*.");
            var names = names(chain, DNS_NAME);
            return (names.isEmpty() ? Stream.ofNullable(Tls.commonName(chain)) : names.stream())
                    .anyMatch(
                            name -> bare.equalsIgnoreCase(name) || wildcard.equalsIgnoreCase(name));
        }
    }

    private static List<String> names(X509Certificate[] chain, int type)
            throws CertificateException {
        var all = chain[0].getSubjectAlternativeNames();
        return all == null
                ? List.of()
                : all.stream()
                        .filter(name -> name.getFirst().equals(type))
                        .map(name -> String.valueOf(name.get(1)))
                        .toList();
    }

    /// Returns when the certificate or the first of its issuers expires.
    Instant expiry() {
        return Stream.concat(path.stream(), Stream.of(chain))
                .map(CertificateCheck::end)
                .min(Instant::compareTo)
                .orElseThrow();
    }

    /// Returns a warning for each certificate, authority and revocation list that must be renewed.
    List<String> renewals(Instant now) {
        var warnings = new ArrayList<String>();
        var authorities = Stream.concat(members.stream(), clients.stream()).toList();
        // An expired issuer is a defect. Any other expired authority is left over in a bundle.
        Stream.concat(
                        path.stream(),
                        authorities.stream().filter(one -> !isRenewed(one, authorities)))
                .distinct()
                .filter(one -> now.isBefore(end(one)) && now.plus(WARN_AHEAD).isAfter(end(one)))
                .forEach(one ->
                        warnings.add(
                                "has a certificate that expires on %s (%s)"
                                        .formatted(end(one), name(one))));
        for (var list : revoked.lists()) {
            if (list.getNextUpdate() != null) {
                var due = list.getNextUpdate().toInstant();
                // Many lists last only a week, and must not warn from their first day.
                var quarter = Duration.between(list.getThisUpdate().toInstant(), due).dividedBy(4);
                if (now.plus(quarter).isAfter(due) && now.plus(WARN_AHEAD).isAfter(due)) {
                    warnings.add(
                            "has a certificate revocation list that %s on %s (%s)"
                                    .formatted(
                                            now.isBefore(due) ? "expires" : "expired",
                                            due,
                                            list.getIssuerX500Principal().getName()));
                }
            }
        }
        return warnings.stream().distinct().toList();
    }

    private static boolean isRenewed(X509Certificate authority, List<X509Certificate> all) {
        return all.stream()
                .anyMatch(other ->
                        name(other).equals(name(authority)) && end(other).isAfter(end(authority)));
    }

    private static Instant end(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    private static String name(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().getName();
    }
}
