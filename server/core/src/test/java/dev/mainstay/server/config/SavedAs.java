package dev.mainstay.server.config;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/// The ways in which editors and shells save the same text.
public enum SavedAs {
    PLAIN,
    BYTE_ORDER_MARK,
    CRLF,
    CR,
    POWERSHELL,
    BIG_ENDIAN,
    UTF_16_WITHOUT_MARK,
    UTF_32,
    NO_LAST_NEWLINE,
    TRAILING_BLANKS;

    public boolean isUtf8() {
        return !Set.of(POWERSHELL, BIG_ENDIAN, UTF_16_WITHOUT_MARK, UTF_32).contains(this);
    }

    public Path write(Path file, String text) throws IOException {
        return Files.write(
                file,
                switch (this) {
                    case PLAIN -> text.getBytes(UTF_8);
                    case BYTE_ORDER_MARK -> ("\uFEFF" + text).getBytes(UTF_8);
                    case CRLF -> text.replace("\n", "\r\n").getBytes(UTF_8);
                    case CR -> text.replace("\n", "\r").getBytes(UTF_8);
                    case POWERSHELL -> ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(UTF_16LE);
                    case BIG_ENDIAN -> ("\uFEFF" + text).getBytes(UTF_16BE);
                    case UTF_16_WITHOUT_MARK -> text.getBytes(UTF_16LE);
                    case UTF_32 -> ("\uFEFF" + text).getBytes(UTF_32LE);
                    case NO_LAST_NEWLINE -> text.stripTrailing().getBytes(UTF_8);
                    case TRAILING_BLANKS -> text.replace("\n", " \t\n").getBytes(UTF_8);
                });
    }
}
