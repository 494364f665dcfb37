package dev.mainstay.server.config;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/// Explains file errors to the user: Java's own messages for these are only the path.
public final class FileErrors {

    private FileErrors() {}

    public static String of(IOException e) {
        return switch (e) {
            case NoSuchFileException _ -> "no such file: " + e.getMessage();
            case AccessDeniedException _ -> "permission denied: " + e.getMessage();
            case NotDirectoryException _ -> "not a folder: " + e.getMessage();
            default -> String.valueOf(e.getMessage());
        };
    }
}
