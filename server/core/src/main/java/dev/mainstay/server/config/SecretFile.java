package dev.mainstay.server.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Utf8;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// A file that holds one secret: random bytes, or text without the white space around it.
///
/// Archives are encrypted with the secret, so the way from the file's bytes to the secret is a
/// stored format and never changes. That is why this class does not use [TextFile].
///
/// Version 0.3 took the bytes that an editor had added for a part of the secret, and encrypted
/// archives with the result. [#savedForms] lists those results.
public final class SecretFile {

    /// What editors and shells put after a line of text.
    private static final List<String> ENDINGS =
            List.of("", "\n", "\r\n", " \r\n", "\n\n", "\r\n\r\n");

    /// No text has these characters. UTF-16 that is taken for UTF-8 has them, as random bytes do.
    private static final Pattern CONTROL = Pattern.compile("[\\x00-\\x08\\x0E-\\x1A\\x1C-\\x1F]");

    private final byte[] secret;
    private final byte[] asSaved;

    private SecretFile(byte[] secret, byte[] asSaved) {
        this.secret = secret;
        this.asSaved = asSaved;
    }

    /// Reads a secret, and refuses one that is shorter than `charactersMin`.
    public static SecretFile read(Path file, int charactersMin) throws IOException {
        var bytes = Files.readAllBytes(file);
        var secret = strip(normalize(bytes));
        var asSaved = strip(bytes);
        if (asSaved.length < charactersMin) {
            throw new IOException(
                    "the secret in %s has fewer than %d characters; make one with: openssl rand -hex 32"
                            .formatted(file, charactersMin));
        }
        // A secret that is long enough only with the editor's bytes may be in use with those bytes.
        return new SecretFile(secret.length < charactersMin ? asSaved : secret, asSaved);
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

    /// Returns text in UTF-8, with line feeds and without a byte order mark. Returns random bytes
    /// unchanged but for UTF-8's mark.
    private static byte[] normalize(byte[] bytes) {
        // Latin-1 keeps every byte as it is.
        var text = new String(toUtf8(bytes), ISO_8859_1).replaceFirst("^(\\xEF\\xBB\\xBF)+", "");
        boolean isText =
                !CONTROL.matcher(text).find() && Utf8.isWellFormed(text.getBytes(ISO_8859_1));
        return (isText ? text.replaceAll("\r+\n|\r", "\n") : text).getBytes(ISO_8859_1);
    }

    /// Converts UTF-32 or UTF-16, which ASCII characters at the start give away.
    private static byte[] toUtf8(byte[] bytes) {
        for (var charset : List.of(UTF_32LE, UTF_32BE, UTF_16LE, UTF_16BE)) {
            try {
                var text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
                if (text.matches("(?s)(\uFEFF.{0,3})?\\p{ASCII}{2}.*")
                        && !CONTROL.matcher(text).find()) {
                    return text.getBytes(UTF_8);
                }
            } catch (CharacterCodingException _) {
                // The file has another encoding.
            }
        }
        return bytes;
    }

    private static byte[] strip(byte[] bytes) {
        return new String(bytes, ISO_8859_1).strip().getBytes(ISO_8859_1);
    }
}
