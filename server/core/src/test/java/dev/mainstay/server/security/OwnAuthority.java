package dev.mainstay.server.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A cluster's own authority in a folder, with the node that holds its keys and the certificates
/// that it issues. All are for 127.0.0.1.
public final class OwnAuthority {

    private final Path folder;
    private final CertificateAuthority authority;
    private final Tls.Pems first;

    public OwnAuthority(Path folder) throws IOException {
        this.folder = folder;
        authority = CertificateAuthority.create(Files.createDirectories(folder));
        first = authority.certify("n0", "127.0.0.1");
    }

    public CertificateAuthority authority() {
        return authority;
    }

    public Tls.Pems first() {
        return first;
    }

    public Tls.Pems member(String name) throws IOException {
        var keys = CertificateAuthority.newKeys();
        var said = authority.issueForNode(name, "127.0.0.1", keys.getPublic().getEncoded());
        var directory = Files.createDirectory(folder.resolve(name));
        return CertificateAuthority.adopt(directory, said, keys.getPrivate())
                .certify(name, "127.0.0.1");
    }

    public Tls.Pems client(String name) throws IOException {
        var out = folder.resolve(name);
        authority.issueForClient(name, out);
        return new Tls.Pems(
                out.resolve(name + ".crt"), out.resolve(name + ".key"), out.resolve("ca.crt"));
    }

    /// Revokes a certificate, and makes a node reload its files.
    public void revoke(Tls.Pems whose, Tls node) throws IOException {
        var _ = authority.revoke(whose.certificate());
        node.reload();
    }
}
