package dev.mainstay.server.archive.store;

import java.io.IOException;

/// A file of the archive is missing, or does not hold what was written.
public final class DamagedFileException extends IOException {
    private static final long serialVersionUID = 1;

    public DamagedFileException(String url, String how) {
        super("the archive's file %s is damaged: %s".formatted(url, how));
    }
}
