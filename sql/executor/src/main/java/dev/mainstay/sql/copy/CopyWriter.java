package dev.mainstay.sql.copy;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.memory.CheckedByteStream;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.TextSlices;
import java.io.ByteArrayOutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes rows in the format of COPY TO.
public final class CopyWriter {

    private final CopyOptions options;
    private final List<CopyColumn> columns;
    private final CopySink sink;
    private final Formats formats;
    private final Line line = new Line();
    private final byte[] nullText;

    /// The current row up to the end of its last large value. `line` has the rest.
    private final List<ByteSlices> parts = new CheckedList<>();

    /// The bytes of one row, which go to the sink without a copy.
    private static final class Line extends ByteArrayOutputStream {

        private void sendTo(CopySink sink) {
            sink.write(buf, 0, count);
            reset();
        }

        // The inherited methods take a lock, and COPY TO calls them many times for each row.
        @Override
        @SuppressWarnings("UnsynchronizedOverridesSynchronized")
        public void write(int value) {
            makeRoom(1);
            buf[count++] = (byte) value;
        }

        @Override
        @SuppressWarnings("UnsynchronizedOverridesSynchronized")
        public void write(byte[] bytes, int from, int length) {
            makeRoom(length);
            System.arraycopy(bytes, from, buf, count, length);
            count += length;
        }

        private void makeRoom(int more) {
            if (buf.length - count < more) {
                buf = CheckedByteStream.grow(buf, (long) count + more);
            }
        }

        private void number(int value) {
            write(value >>> 24);
            write(value >>> 16);
            write(value >>> 8);
            write(value);
        }
    }

    public CopyWriter(
            CopyOptions options, List<CopyColumn> columns, CopySink sink, Formats formats) {
        this.options = options;
        this.columns = columns;
        this.sink = sink;
        this.formats = formats;
        nullText = options.encoding().encode(options.nullText());
    }

    public void begin() {
        if (options.isBinary()) {
            // The header is sent with the first row.
            line.writeBytes(BinaryReader.SIGNATURE);
            line.number(0);
            line.number(0);
        } else if (options.header() != CopyOptions.Header.NONE) {
            for (int i = 0; i < columns.size(); i++) {
                separate(i);
                writeText(columns.get(i).name(), false);
            }
            endLine();
        }
    }

    public void write(@Nullable Object[] row) {
        if (options.isBinary()) {
            writeBinary(row);
            return;
        }
        for (int i = 0; i < row.length; i++) {
            separate(i);
            var value = row[i];
            if (value == null) {
                line.writeBytes(nullText);
            } else {
                var column = columns.get(i);
                var slices = TextSlices.of(column.type(), value, formats);
                if (slices == null) {
                    writeText(column.type().codec().format(value, formats), isForced(column));
                } else {
                    writeSlices(slices, isForced(column));
                }
            }
        }
        endLine();
    }

    public void end() {
        if (options.isBinary()) {
            line.write(0xFF);
            line.write(0xFF);
            send();
        }
        sink.end();
    }

    private void writeSlices(TextSlices text, boolean isForced) {
        boolean isQuoted =
                options.isCsv() && (isForced || text.get().anyMatch(this::hasSpecialCharacter));
        quote(isQuoted);
        addPart(
                ByteSlices.of(() ->
                        text.get()
                                .map(slice -> {
                                    var escaped = new Line();
                                    escape(slice, isQuoted, escaped);
                                    return escaped.toByteArray();
                                })));
        quote(isQuoted);
    }

    private void addPart(ByteSlices large) {
        parts.add(ByteSlices.of(line.toByteArray()));
        line.reset();
        parts.add(large);
    }

    private void send() {
        if (parts.isEmpty()) {
            line.sendTo(sink);
            return;
        }
        addPart(ByteSlices.of(new byte[0]));
        sink.write(List.copyOf(parts));
        parts.clear();
    }

    private boolean isForced(CopyColumn column) {
        var forced = options.forceQuote();
        return forced != null && (forced.isEmpty() || forced.contains(column.name()));
    }

    private void separate(int column) {
        if (column > 0) {
            line.write(options.delimiter());
        }
    }

    private void endLine() {
        line.write('\n');
        send();
    }

    private void writeBinary(@Nullable Object[] row) {
        line.write(row.length >>> 8);
        line.write(row.length);
        for (int i = 0; i < row.length; i++) {
            var value = row[i];
            if (value == null) {
                line.number(-1);
            } else {
                var bytes = columns.get(i).type().codec().encode(value, formats);
                line.number(bytes.length);
                if (bytes.length > TextSlices.SIZE) {
                    addPart(ByteSlices.of(bytes));
                } else {
                    line.writeBytes(bytes);
                }
            }
        }
        send();
    }

    private void writeText(String text, boolean isForced) {
        boolean isQuoted = options.isCsv() && (isForced || needsQuotes(text));
        quote(isQuoted);
        escape(text, isQuoted, line);
        quote(isQuoted);
    }

    private void quote(boolean isQuoted) {
        if (isQuoted) {
            line.write(options.quote());
        }
    }

    private boolean needsQuotes(String text) {
        return text.equals(options.nullText())
                || (columns.size() == 1 && text.equals("\\."))
                || hasSpecialCharacter(text);
    }

    private boolean hasSpecialCharacter(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == options.delimiter() || c == options.quote() || c == '\n' || c == '\r') {
                return true;
            }
        }
        return false;
    }

    /// Writes a text with the escapes of the format. The bytes between two escapes are copied at
    /// once.
    private void escape(String text, boolean isQuoted, Line to) {
        var bytes = options.encoding().encode(text);
        boolean isCsv = options.isCsv();
        int from = 0;
        for (int i = 0; (isQuoted || !isCsv) && i < bytes.length; i++) {
            if (bytes[i] < 0) {
                // In SJIS and its like, a later byte of a character may look like a backslash.
                i += options.encoding().characterLength(bytes, i, bytes.length) - 1;
                continue;
            }
            int letter = isCsv ? csvEscape(bytes[i]) : textEscape(bytes[i]);
            if (letter != 0) {
                to.write(bytes, from, i - from);
                to.write(isCsv ? options.escape() : '\\');
                to.write(letter);
                from = i + 1;
            }
        }
        to.write(bytes, from, bytes.length - from);
    }

    /// Returns what follows the escape character for a byte, or 0 if the byte needs no escape.
    private int csvEscape(byte c) {
        return c == options.quote() || c == options.escape() ? c : 0;
    }

    /// Like [#csvEscape], for the text format.
    private int textEscape(byte c) {
        return switch (c) {
            case '\b' -> 'b';
            case '\f' -> 'f';
            case '\n' -> 'n';
            case '\r' -> 'r';
            case '\t' -> 't';
            case 11 -> 'v';
            default -> c == '\\' || c == options.delimiter() ? c : 0;
        };
    }
}
