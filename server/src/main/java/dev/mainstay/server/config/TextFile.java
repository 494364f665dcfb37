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
import java.util.List;
import java.util.regex.Pattern;

/// Reads the files that an operator writes: settings, rules, secrets, credentials and certificates.
/// The result does not depend on the editor's encoding, byte order mark or line ends.
public final class TextFile {

    /// No text has these characters. UTF-16 that is taken for UTF-8 has them, as random bytes do.
    private static final Pattern CONTROL = Pattern.compile("[\\x00-\\x08\\x0E-\\x1A\\x1C-\\x1F]");

    private TextFile() {}

    /// Returns a file's text. A byte that belongs to no character becomes U+FFFD.
    public static String read(Path file) throws IOException {
        return withLineFeeds(new String(readBytes(file), UTF_8));
    }

    /// Returns a file's text in UTF-8, with line feeds and without a byte order mark. Returns other
    /// content, such as a random key or a certificate in DER, unchanged but for UTF-8's mark.
    public static byte[] readBytes(Path file) throws IOException {
        return normalize(Files.readAllBytes(file));
    }

    static byte[] normalize(byte[] bytes) {
        // Latin-1 keeps every byte as it is.
        var text = new String(toUtf8(bytes), ISO_8859_1).replaceFirst("^(\\xEF\\xBB\\xBF)+", "");
        boolean isText =
                !CONTROL.matcher(text).find() && Utf8.isWellFormed(text.getBytes(ISO_8859_1));
        return (isText ? withLineFeeds(text) : text).getBytes(ISO_8859_1);
    }

    private static String withLineFeeds(String text) {
        return text.replaceAll("\r+\n|\r", "\n");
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
}
