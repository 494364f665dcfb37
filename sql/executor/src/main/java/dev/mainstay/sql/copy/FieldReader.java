package dev.mainstay.sql.copy;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.memory.CheckedByteStream;
import dev.mainstay.sql.type.Encoding;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Splits a line of text or CSV into its fields. A NULL field is null.
final class FieldReader {

    private final CopyOptions options;

    private final List<@Nullable String> fields = new CheckedList<>();

    /// The buffer for a field that must be unescaped or unquoted.
    private byte[] scratch = new byte[256];

    private int length;

    private final byte @Nullable [] nullText;
    private final byte @Nullable [] defaultText;

    /// The fields of the line that hold the marker of the option DEFAULT.
    private final BitSet defaults = new BitSet();

    FieldReader(CopyOptions options) {
        this.options = options;

        nullText = marker(options.nullText());
        defaultText = marker(options.defaultText());
    }

    private static byte @Nullable [] marker(@Nullable String text) {
        return text == null ? null : Encoding.UTF8.encode(text);
    }

    /// Returns the fields of a line. The list is valid until the next call.
    List<@Nullable String> read(byte[] line, int from, int to) {
        fields.clear();
        defaults.clear();
        if (options.isCsv()) {
            readCsv(line, from, to);
        } else {
            readText(line, from, to);
        }
        return fields;
    }

    /// Like [#read], but unescapes within the line's own array, which it thereby destroys. A field
    /// only becomes shorter, so writing never overtakes reading.
    List<@Nullable String> readInPlace(byte[] line, int from, int to) {
        var usual = scratch;
        scratch = line;
        try {
            return read(line, from, to);
        } finally {
            scratch = usual;
        }
    }

    private void readText(byte[] line, int from, int to) {
        int start = from;
        boolean isPlain = true;
        for (int i = from; i <= to; i++) {
            if (i == to - 1 && line[i] == '\\') {
                // A backslash at the very end of the data escapes nothing, and is dropped.
                fields.add(takeMarker(line, start, i) ? null : unescape(line, start, i));
                return;
            } else if (i < to && line[i] == '\\') {
                isPlain = false;
                i++;
            } else if (i == to || line[i] == options.delimiter()) {
                int end = Math.min(i, to);
                if (takeMarker(line, start, end)) {
                    fields.add(null);
                } else {
                    fields.add(isPlain ? text(line, start, end) : unescape(line, start, end));
                }
                start = i + 1;
                isPlain = true;
            }
        }
    }

    /// Returns whether the next field is the marker of NULL or of DEFAULT, and notes the latter.
    private boolean takeMarker(byte[] line, int from, int to) {
        if (matches(defaultText, line, from, to)) {
            defaults.set(fields.size());
            return true;
        }
        return matches(nullText, line, from, to);
    }

    private static boolean matches(byte @Nullable [] marker, byte[] line, int from, int to) {
        return marker != null
                && to - from == marker.length
                && Arrays.equals(marker, 0, marker.length, line, from, to);
    }

    /// Returns whether a field of the last line, which reads as null, asks for its column's
    /// default.
    boolean isDefault(int field) {
        return defaults.get(field);
    }

    private String unescape(byte[] line, int from, int to) {
        length = 0;
        for (int i = from; i < to; i++) {
            if (line[i] != '\\' || i + 1 == to) {
                add(line[i]);
                continue;
            }
            byte c = line[++i];
            switch (c) {
                case 'b' -> add((byte) '\b');
                case 'f' -> add((byte) '\f');
                case 'n' -> add((byte) '\n');
                case 'r' -> add((byte) '\r');
                case 't' -> add((byte) '\t');
                case 'v' -> add((byte) 11);
                case '0', '1', '2', '3', '4', '5', '6', '7' -> i = number(line, i, to, 8, 3);
                case 'x' -> {
                    if (i + 1 < to && Character.digit(line[i + 1], 16) >= 0) {
                        i = number(line, i + 1, to, 16, 2);
                    } else {
                        add(c);
                    }
                }
                default -> add(c);
            }
        }
        return text(scratch, 0, length);
    }

    /// Decodes an octal or hexadecimal escape. Returns the index of its last digit.
    private int number(byte[] line, int from, int to, int radix, int digitsMax) {
        int value = 0;
        int i = from;
        while (i < to && i < from + digitsMax && Character.digit(line[i], radix) >= 0) {
            value = value * radix + Character.digit(line[i], radix);
            i++;
        }
        add((byte) value);
        return i - 1;
    }

    private void readCsv(byte[] line, int from, int to) {
        int i = from;
        while (true) {
            length = 0;
            boolean wasQuoted = false;
            while (i < to && line[i] != options.delimiter()) {
                if (line[i] == options.quote()) {
                    wasQuoted = true;
                    i = quoted(line, i + 1, to);
                } else {
                    add(line[i++]);
                }
            }
            boolean isNull = !wasQuoted && takeMarker(scratch, 0, length);
            fields.add(isNull ? null : text(scratch, 0, length));
            if (i >= to) {
                return;
            }
            i++;
        }
    }

    /// Decodes a quoted section. Returns the index after the closing quote.
    private int quoted(byte[] line, int from, int to) {
        for (int i = from; i < to; i++) {
            byte c = line[i];
            if (c == options.escape()
                    && i + 1 < to
                    && (line[i + 1] == options.escape() || line[i + 1] == options.quote())) {
                add(line[++i]);
            } else if (c == options.quote()) {
                return i + 1;
            } else {
                add(c);
            }
        }
        throw LineReader.bad("unterminated CSV quoted field");
    }

    private void add(byte c) {
        if (length == scratch.length) {
            scratch = CheckedByteStream.grow(scratch, length + 1L);
        }
        scratch[length++] = c;
    }

    /// Decodes a field. Fails with 22021 if its escapes have made invalid UTF-8.
    private static String text(byte[] bytes, int from, int to) {
        Interrupts.check();
        return Encoding.UTF8.decode(bytes, from, to - from);
    }
}
