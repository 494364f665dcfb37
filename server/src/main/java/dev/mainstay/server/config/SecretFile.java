package dev.mainstay.server.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A file that holds one secret. The secret is the file's [text][TextFile] without the white space
/// around it.
///
/// Version 0.3 took the bytes that an editor had added for a part of the secret, and encrypted
/// archives with the result. [#savedForms] lists those results.
public final class SecretFile {

    /// What editors and shells put after a line of text.
    private static final List<String> ENDINGS =
            List.of("", "\n", "\r\n", " \r\n", "\n\n", "\r\n\r\n");

    private final byte[] secret;
    private final byte[] asSaved;

    private SecretFile(byte[] secret, byte[] asSaved) {
        this.secret = secret;
        this.asSaved = asSaved;
    }

    /// Reads a secret, and refuses one that is shorter than `charactersMin`.
    public static SecretFile read(Path file, int charactersMin) throws IOException {
        var bytes = Files.readAllBytes(file);
        var secret = strip(TextFile.normalize(bytes));
        var asSaved = strip(bytes);
        if (asSaved.length < charactersMin) {
            throw new IOException(
                    "the secret in %s has fewer than %d characters; make one with: openssl rand -hex 32"
                            .formatted(file, charactersMin));
        }
        // A secret that is long enough only with the editor's bytes may be in use with those bytes.
        return new SecretFile(secret.length < charactersMin ? asSaved : secret, asSaved);
    }

    /// Returns whether a file has bytes that version 0.3 took for a part of the secret. False if
    /// the file is unreadable, which its user reports.
    static boolean hasEditorBytes(Path file) {
        try {
            // A pipe can be read only once.
            var bytes = Files.isRegularFile(file) ? Files.readAllBytes(file) : new byte[0];
            return strip(bytes).length != strip(TextFile.normalize(bytes)).length;
        } catch (IOException _) {
            return false;
        }
    }

    public byte[] secret() {
        return secret.clone();
    }

    /// Returns what version 0.3 read from this file, and from the same secret as the usual editors
    /// save it. So an archive still opens after its key file has been corrected.
    public List<byte[]> savedForms() {
        var forms = new ArrayList<>(List.of(asSaved.clone()));
        var text = new String(secret, UTF_8);
        for (var lines : List.of(text, text.replace("\n", "\r\n"))) {
            for (var charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
                for (var ending : ENDINGS) {
                    forms.add(strip((lines + ending).getBytes(charset)));
                    forms.add(strip(("\uFEFF" + lines + ending).getBytes(charset)));
                }
            }
        }
        return forms;
    }

    private static byte[] strip(byte[] bytes) {
        return new String(bytes, ISO_8859_1).strip().getBytes(ISO_8859_1);
    }
}
