package dev.mainstay.server.config;

import java.io.CharConversionException;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;

/// Reads the files that an operator writes: settings, rules, credentials and certificates.
public final class TextFile {

    private TextFile() {}

    /// Returns a file's text, with line feeds and without byte order marks.
    ///
    /// @throws CharConversionException if the file is not text in UTF-8
    public static String read(Path file) throws IOException {
        String text;
        try {
            text = Files.readString(file);
        } catch (CharacterCodingException _) {
            throw notUtf8(file);
        }
        // UTF-16 without its mark is valid UTF-8, in which every second character is zero.
        if (text.contains("\0")) {
            throw notUtf8(file);
        }
        return text.replace("\uFEFF", "").replaceAll("\r+\n|\r", "\n");
    }

    /// Says why [#read] failed. The JDK's message is often just the file's name.
    public static String reason(IOException failure) {
        return switch (failure) {
            case NoSuchFileException _ -> "No such file or directory";
            case AccessDeniedException _ -> "Permission denied";
            case NotDirectoryException _ -> "Not a directory";
            default -> String.valueOf(failure.getMessage());
        };
    }

    private static IOException notUtf8(Path file) {
        return new CharConversionException(
                file.getFileName() + " is UTF-16, Latin-1 or binary: save it as text in UTF-8");
    }
}
