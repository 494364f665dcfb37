package dev.mainstay.sql.copy;

import dev.mainstay.sql.type.Formats;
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

    /// The bytes of one row, which go to the sink without a copy.
    private static final class Line extends ByteArrayOutputStream {

        private void sendTo(CopySink sink) {
            sink.write(buf, 0, count);
            reset();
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
                line.writeBytes(options.nullText().getBytes(options.charset()));
            } else {
                var column = columns.get(i);
                writeText(column.type().codec().format(value, formats), isForced(column));
            }
        }
        endLine();
    }

    public void end() {
        if (options.isBinary()) {
            line.write(0xFF);
            line.write(0xFF);
            line.sendTo(sink);
        }
        sink.end();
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
        line.sendTo(sink);
    }

    private void writeBinary(@Nullable Object[] row) {
        line.write(row.length >>> 8);
        line.write(row.length);
        for (int i = 0; i < row.length; i++) {
            var value = row[i];
            if (value == null) {
                line.number(-1);
            } else {
                var bytes = columns.get(i).type().codec().encode(value);
                line.number(bytes.length);
                line.writeBytes(bytes);
            }
        }
        line.sendTo(sink);
    }

    private void writeText(String text, boolean isForced) {
        if (options.isCsv()) {
            writeCsv(text, isForced || needsQuotes(text));
            return;
        }
        var bytes = text.getBytes(options.charset());
        for (byte c : bytes) {
            int letter =
                    switch (c) {
                        case '\b' -> 'b';
                        case '\f' -> 'f';
                        case '\n' -> 'n';
                        case '\r' -> 'r';
                        case '\t' -> 't';
                        case 11 -> 'v';
                        default -> c == '\\' || c == options.delimiter() ? c : 0;
                    };
            if (letter != 0) {
                line.write('\\');
                line.write(letter);
            } else {
                line.write(c);
            }
        }
    }

    private boolean needsQuotes(String text) {
        if (text.equals(options.nullText()) || (columns.size() == 1 && text.equals("\\."))) {
            return true;
        }
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == options.delimiter() || c == options.quote() || c == '\n' || c == '\r') {
                return true;
            }
        }
        return false;
    }

    private void writeCsv(String text, boolean isQuoted) {
        var bytes = text.getBytes(options.charset());
        if (!isQuoted) {
            line.writeBytes(bytes);
            return;
        }
        line.write(options.quote());
        for (byte c : bytes) {
            if (c == options.quote() || c == options.escape()) {
                line.write(options.escape());
            }
            line.write(c);
        }
        line.write(options.quote());
    }
}
