package dev.mainstay.server.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The files of a [CertificateAuthority] that all members hold: its certificates and private keys.
/// A certificate file lists the newest authority first, then the earlier ones that are still
/// trusted.
///
/// @param folder `tls` in the data directory
public record AuthorityKeys(Path folder) {

    public static final String CERTIFICATES = "ca.crt";
    private static final String KEY = "ca.key";

    /// In the order of writing. The last file proves that all others exist and match it.
    private static final List<String> FILES =
            List.of(CERTIFICATES, "clients.crt", "clients.key", KEY);

    public boolean arePresent() {
        return Files.exists(folder.resolve(KEY));
    }

    public String certificates() throws IOException {
        return Files.readString(folder.resolve(CERTIFICATES));
    }

    /// Returns the text of each file, by name.
    public Map<String, String> read() throws IOException {
        var files = new HashMap<String, String>();
        for (var name : FILES.reversed()) {
            files.put(name, Files.readString(folder.resolve(name)));
        }
        // Keys and certificates do not match if a command has just replaced the authority.
        for (var name : List.of("ca", "clients")) {
            var _ =
                    PemFiles.key(
                            folder.resolve(name + ".key"),
                            PemFiles.certificates(folder.resolve(name + ".crt")).getFirst());
        }
        if (!files.getOrDefault(KEY, "").equals(Files.readString(folder.resolve(KEY)))) {
            throw new IOException("the authority in " + folder + " is being replaced");
        }
        return files;
    }

    /// Returns whether this member needs the keys of the authority with these certificates: it is
    /// the member's authority and the keys are missing, or it is a successor.
    public boolean wants(String certificates) throws IOException {
        int index = blocks(certificates).indexOf(blocks(certificates()).getFirst());
        return index > 0 || (index == 0 && !arePresent());
    }

    private static List<String> blocks(String pem) {
        return List.of(pem.replaceAll("\\s", "").split("-----ENDCERTIFICATE-----", -1));
    }

    /// Stores the result of [#read] on another member, or a new authority.
    public void write(Map<String, String> files) throws IOException {
        if (!files.keySet().containsAll(FILES)) {
            throw new IOException("an authority needs the files " + FILES);
        }
        Files.deleteIfExists(folder.resolve(KEY));
        for (var name : FILES) {
            PrivateFiles.replace(folder.resolve(name), files.getOrDefault(name, ""));
        }
    }
}
