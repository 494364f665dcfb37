package dev.mainstay.sql.copy;

import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.sql.type.ValueLimit;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Reads COPY's binary format: a header, then for each row the number of fields and each field with
/// its length.
final class BinaryReader {

    static final byte[] SIGNATURE = "PGCOPY\n\u00ff\r\n\0".getBytes(StandardCharsets.ISO_8859_1);

    private static final int HAS_OIDS = 1 << 16;

    private final CopySource source;
    private final byte[] buffer = new byte[64 << 10];
    private int next;
    private int end;
    private boolean hasBegun;
    private long number;

    BinaryReader(CopySource source) {
        this.source = source;
    }

    long number() {
        return number;
    }

    /// Moves to the next row. Returns false after the last row.
    boolean next(int columns) {
        if (!hasBegun) {
            hasBegun = true;
            readHeader();
        }
        number++;
        var word = bytes(2);
        if (word == null) {
            return false;
        }
        int count = (short) ((word[0] & 0xFF) << 8 | (word[1] & 0xFF));
        if (count == -1) {
            if (bytes(1) != null) {
                throw LineReader.bad("received copy data after EOF marker");
            }
            return false;
        }
        if (count != columns) {
            throw LineReader.bad("row field count is " + count + ", expected " + columns);
        }
        return true;
    }

    byte @Nullable [] field() {
        int length = number("unexpected EOF in COPY data");
        if (length == -1) {
            return null;
        }
        if (length < 0) {
            throw LineReader.bad("invalid field size");
        }
        ValueLimit.checkStorable(length);
        var value = bytes(length);
        if (value == null) {
            throw LineReader.bad("unexpected EOF in COPY data");
        }
        return value;
    }

    private void readHeader() {
        var signature = bytes(SIGNATURE.length);
        if (signature == null || !Arrays.equals(signature, SIGNATURE)) {
            throw LineReader.bad("COPY file signature not recognized");
        }
        int flags = number("invalid COPY file header (missing flags)");
        if ((flags & HAS_OIDS) != 0) {
            throw LineReader.bad("invalid COPY file header (WITH OIDS)");
        }
        if (flags >>> 16 != 0) {
            throw LineReader.bad("unrecognized critical flags in COPY file header");
        }
        int extension = number("invalid COPY file header (missing length)");
        if (extension < 0 || extension > ValueLimit.STORED_BYTES_MAX || bytes(extension) == null) {
            throw LineReader.bad("invalid COPY file header (wrong length)");
        }
    }

    private int number(String missing) {
        var word = bytes(4);
        if (word == null) {
            throw LineReader.bad(missing);
        }
        return (word[0] & 0xFF) << 24
                | (word[1] & 0xFF) << 16
                | (word[2] & 0xFF) << 8
                | (word[3] & 0xFF);
    }

    /// Reads `length` bytes. Returns null if the data ends first.
    private byte @Nullable [] bytes(int length) {
        NodeHeap.OF_PROCESS.need(length);
        var bytes = new byte[length];
        int filled = 0;
        while (filled < length) {
            if (next == end) {
                next = 0;
                end = Math.max(0, source.read(buffer, 0, buffer.length));
                if (end == 0) {
                    return null;
                }
            }
            int given = Math.min(length - filled, end - next);
            System.arraycopy(buffer, next, bytes, filled, given);
            next += given;
            filled += given;
        }
        return bytes;
    }
}
