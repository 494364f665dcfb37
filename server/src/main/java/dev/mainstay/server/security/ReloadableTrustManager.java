package dev.mainstay.server.security;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/// A trust manager that also checks revocations, and can be replaced while connections use it.
final class ReloadableTrustManager extends X509ExtendedTrustManager {

    private volatile Trust now;

    record Trust(X509ExtendedTrustManager authorities, Revocations revoked) {}

    ReloadableTrustManager(Trust first) {
        now = first;
    }

    void change(Trust next) {
        now = next;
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
