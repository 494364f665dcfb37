package dev.mainstay.sql.copy;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.Arrays;

/// Splits text and CSV data into lines of one row each. Escaped newlines and newlines inside quotes
/// are part of the data. The marker `\.` ends the data.
final class LineReader {

    private static final int INITIAL = Thresholds.of(64 << 10, 16);

    /// PostgreSQL's limit.
    private static final int LINE_MAX = 1 << 30;

    /// A larger buffer grows by a quarter at a time, and serves only one line.
    private static final int LARGE = Thresholds.of(4 << 20, 2 << 10);

    /// How much of a large line stays for error messages.
    static final int HEAD = 1 << 10;

    private enum Newline {
        UNKNOWN,
        LF,
        CR,
        CRLF
    }

    private final Utf8Source source;
    private final boolean isCsv;
    private final byte quote;
    private final byte escape;

    private byte[] buffer = new byte[INITIAL];
    private int end;
    private int next;
    private boolean isSourceOver;
    private boolean isOver;
    private boolean isComplete;
    private boolean hasMarkerOf18;
    private Newline newline = Newline.UNKNOWN;
    private long number;

    /// The bounds of the current line, without its terminator.
    private int from;

    private int to;

    LineReader(CopySource source, CopyOptions options) {
        this.source = new Utf8Source(source, options.encoding());
        this.isCsv = options.isCsv();
        this.quote = (byte) options.quote();
        // If quote and escape are the same, a doubled quote simply closes and reopens the section.
        this.escape = options.quote() == options.escape() ? 0 : (byte) options.escape();
    }

    void useEndMarkerOf18() {
        hasMarkerOf18 = true;
    }

    /// Returns whether the current line was read to its end.
    boolean isComplete() {
        return isComplete;
    }

    byte[] buffer() {
        return buffer;
    }

    int from() {
        return from;
    }

    int to() {
        return to;
    }

    /// Gives up the buffer if the current line is large, and returns whether it did. The caller may
    /// then change the array that [#buffer] has returned. Only the line's head stays here.
    boolean releaseLargeLine() {
        if (to - from < LARGE) {
            return false;
        }
        var small = new byte[HEAD + Math.max(INITIAL, end - next)];
        System.arraycopy(buffer, from, small, 0, HEAD);
        System.arraycopy(buffer, next, small, HEAD, end - next);
        buffer = small;
        end = HEAD + end - next;
        from = 0;
        to = HEAD;
        next = HEAD;
        return true;
    }

    /// Returns the line number, from 1. It counts newlines in the data, not rows.
    long number() {
        return number;
    }

    /// Skips a UTF-8 byte order mark, which spreadsheets write. Call it before the first line.
    void skipByteOrderMark() {
        for (int mark : new int[] {0xEF, 0xBB, 0xBF}) {
            if (!has() || buffer[next] != (byte) mark) {
                next = 0;
                return;
            }
            next++;
        }
    }

    /// Moves to the next line. Returns false at the end of the data.
    boolean next() {
        if (isOver) {
            return false;
        }
        number++;
        from = next;
        isComplete = false;
        isOver = (isCsv ? scanCsv() : scanText()) < 0;
        if (isOver) {
            source.skipRest();
        }
        isComplete = true;
        return !isOver || to > from;
    }

    /// Whether there is a byte at `next`. Grows and refills the buffer if necessary.
    private boolean has() {
        if (next < end) {
            return true;
        }
        if (isSourceOver) {
            return false;
        }
        if (end == buffer.length) {
            if (from > 0) {
                System.arraycopy(buffer, from, buffer, 0, end - from);
                next -= from;
                to -= from;
                end -= from;
                from = 0;
            } else if (buffer.length >= LINE_MAX) {
                throw SqlErrors.limitExceeded("line of COPY is too long")
                        .withDetail("It may have %d MB.".formatted(LINE_MAX >> 20));
            } else {
                int length =
                        Math.min(
                                LINE_MAX,
                                buffer.length
                                        + (buffer.length < LARGE
                                                ? buffer.length
                                                : buffer.length / 4));
                NodeHeap.OF_PROCESS.need(length);
                buffer = Arrays.copyOf(buffer, length);
            }
        }
        int count = source.read(buffer, end, buffer.length - end);
        if (count < 0) {
            isSourceOver = true;
            return false;
        }
        end += count;
        return true;
    }

    /// Finds the end of a text line and sets `to`. Returns -1 at the end of the data.
    private int scanText() {
        while (has()) {
            byte c = buffer[next];
            if (c == '\\') {
                next++;
                if (has() && buffer[next] == '.') {
                    to = next - 1;
                    next++;
                    if (!endsMarker() || (hasMarkerOf18 && to > from)) {
                        throw bad(
                                hasMarkerOf18
                                        ? "end-of-copy marker is not alone on its line"
                                        : "end-of-copy marker corrupt");
                    }
                    return -1;
                }
                next++;
            } else if (c == '\n' || c == '\r') {
                return lineEnd(c);
            } else {
                next++;
            }
        }
        next = Math.min(next, end);
        to = next;
        return -1;
    }

    private int scanCsv() {
        boolean isQuoted = false;
        boolean isEscaped = false;
        while (has()) {
            byte c = buffer[next];
            if (c == '\\' && next == from && !hasMarkerOf18 && isMarker()) {
                to = from;
                return -1;
            }
            if (isQuoted && c == escape && escape != 0) {
                isEscaped = !isEscaped;
            }
            if (c == quote && !isEscaped) {
                isQuoted = !isQuoted;
            }
            if (c != escape) {
                isEscaped = false;
            }
            if (!isQuoted && (c == '\n' || c == '\r')) {
                return lineEnd(c);
            }
            // As in PostgreSQL, only carriage returns count until the line terminator is known.
            if (c == (newline == Newline.LF ? '\n' : '\r')) {
                number++;
            }
            next++;
        }
        to = next;
        return -1;
    }

    /// Whether the line consists of `\.` only.
    private boolean isMarker() {
        next++;
        boolean isAlone = take() == '.' && endsMarker();
        next = from;
        return isAlone;
    }

    /// Reads what follows `\.`, and returns whether it is the end of a line.
    private boolean endsMarker() {
        int c = take();
        if (newline == Newline.CRLF) {
            if (c == '\n' && !isCsv) {
                throw markerMismatch();
            }
            c = c == '\r' ? take() : -1;
        }
        if (c != '\n' && c != '\r') {
            return false;
        }
        if (newline != Newline.UNKNOWN && c != (newline == Newline.CR ? '\r' : '\n')) {
            throw markerMismatch();
        }
        return true;
    }

    private static SqlException markerMismatch() {
        return bad("end-of-copy marker does not match previous newline style");
    }

    /// Returns the next byte, or -1 at the end of the data.
    private int take() {
        return has() ? buffer[next++] & 0xFF : -1;
    }

    private int lineEnd(byte c) {
        to = next;
        next++;
        if (c == '\n') {
            if (newline == Newline.CR || newline == Newline.CRLF) {
                throw misplaced("newline", "\\n");
            }
            newline = Newline.LF;
            return to;
        }
        if (newline == Newline.LF) {
            throw misplaced("carriage return", "\\r");
        }
        if (newline != Newline.CR) {
            if (has() && buffer[next] == '\n') {
                next++;
                newline = Newline.CRLF;
                return to;
            }
            if (newline == Newline.CRLF) {
                throw misplaced("carriage return", "\\r");
            }
            newline = Newline.CR;
        }
        return to;
    }

    private SqlException misplaced(String what, String escaped) {
        return isCsv
                ? bad("unquoted " + what + " found in data")
                        .withHint("Use quoted CSV field to represent " + what + ".")
                : bad("literal " + what + " found in data")
                        .withHint("Use \"" + escaped + "\" to represent " + what + ".");
    }

    static SqlException bad(String message) {
        return new SqlException(SqlState.BAD_COPY_FILE_FORMAT, message);
    }
}
