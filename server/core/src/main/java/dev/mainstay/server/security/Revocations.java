package dev.mainstay.server.security;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/// The certificate revocation lists, read from PEM files.
record Revocations(List<X509CRL> lists) {

    /// @param authorities the issuers whose lists are accepted
    static Revocations read(Tls.Pems files, List<X509Certificate> authorities) throws IOException {
        var believed = new ArrayList<X509CRL>();
        var given = files.revoked();
        for (var list : given == null ? List.<X509CRL>of() : lists(given)) {
            if (!isSignedBy(list, authorities)) {
                throw new IOException(
                        "%s has a list that none of our authorities signed: %s"
                                .formatted(given, list.getIssuerX500Principal().getName()));
            }
            believed.add(list);
        }
        var own = files.revokedFolder();
        for (var file : own == null ? List.<Path>of() : new RevokedFolder(own).files()) {
            // Lists outlive the authority that signed them.
            lists(file).stream()
                    .filter(list -> isSignedBy(list, authorities))
                    .forEach(believed::add);
        }
        return new Revocations(List.copyOf(believed));
    }

    static List<X509CRL> lists(Path file) throws IOException {
        var lists = new ArrayList<X509CRL>();
        try {
            var bytes = new ByteArrayInputStream(PemFiles.read(file));
            for (var list : CertificateFactory.getInstance("X.509").generateCRLs(bytes)) {
                lists.add((X509CRL) list);
            }
        } catch (CRLException | CertificateException e) {
            throw new IOException(file + " is no list of revoked certificates: " + e, e);
        }
        if (lists.isEmpty()) {
            throw new IOException(file + " has no list of revoked certificates in PEM form");
        }
        return lists;
    }

    private static boolean isSignedBy(X509CRL list, List<X509Certificate> authorities) {
        return authorities.stream().anyMatch(authority -> isSignedBy(list, authority));
    }

    private static boolean isSignedBy(X509CRL list, X509Certificate authority) {
        if (!list.getIssuerX500Principal().equals(authority.getSubjectX500Principal())) {
            return false;
        }
        try {
            list.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    void check(X509Certificate[] chain) throws CertificateException {
        for (var certificate : chain) {
            for (var list : lists) {
                if (list.getRevokedCertificate(certificate) != null) {
                    throw new CertificateException(
                            "revoked: " + certificate.getSubjectX500Principal().getName());
                }
            }
        }
    }
}
