package dev.mainstay.server.security;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/// A trust manager that also checks revocations, and can be replaced while connections use it.
final class ReloadableTrustManager extends X509ExtendedTrustManager {

    private static final int ACCEPTED_CHAINS_MAX = 256;

    private volatile Trust now;

    /// @param accepted the chains that have passed [#recheckClient]
    record Trust(
            X509ExtendedTrustManager authorities,
            Revocations revoked,
            Cache<List<X509Certificate>, Boolean> accepted) {

        Trust(X509ExtendedTrustManager authorities, Revocations revoked) {
            this(
                    authorities,
                    revoked,
                    CacheBuilder.newBuilder().maximumSize(ACCEPTED_CHAINS_MAX).build());
        }
    }

    ReloadableTrustManager(Trust first) {
        now = first;
    }

    void change(Trust next) {
        now = next;
    }

    /// Checks the chain of an open connection, as every call on it does. A chain that has passed is
    /// validated again only after a [#change], so a handshake must not use this method: it would
    /// miss an expiry.
    void recheckClient(X509Certificate[] chain) throws CertificateException {
        var trust = now;
        var key = List.of(chain);
        if (trust.accepted.getIfPresent(key) == null) {
            trust.authorities.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
            trust.revoked.check(chain);
            trust.accepted.put(key, true);
        }
    }

    boolean isRevoked(X509Certificate[] chain) {
        try {
            now.revoked.check(chain);
            return false;
        } catch (CertificateException e) {
            return true;
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        var trust = now;
        trust.authorities.checkClientTrusted(chain, type, socket);
        trust.revoked.check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        var trust = now;
        trust.authorities.checkClientTrusted(chain, type, engine);
        trust.revoked.check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        var trust = now;
        trust.authorities.checkClientTrusted(chain, type);
        trust.revoked.check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        var trust = now;
        trust.authorities.checkServerTrusted(chain, type, socket);
        trust.revoked.check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        var trust = now;
        trust.authorities.checkServerTrusted(chain, type, engine);
        trust.revoked.check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        var trust = now;
        trust.authorities.checkServerTrusted(chain, type);
        trust.revoked.check(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return now.authorities.getAcceptedIssuers();
    }
}
