package dev.mainstay.server.pgwire;

import dev.mainstay.sql.copy.ByteSlices;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.session.statement.ResultColumn;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.TextSlices;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes values in text or binary form, each with its length in front.
final class ValueWriter {

    private static final int NULL = -1;

    private ValueWriter() {}

    static void writeRow(
            MessageWriter out,
            List<ResultColumn> columns,
            short[] formats,
            @Nullable Object[] values,
            Formats texts) {
        int count = columns.size();
        out.begin('D').putShort(count);
        for (int i = 0; i < count; i++) {
            var value = values[i];
            write(out, columns.get(i).type(), value != null && isBinary(formats, i), value, texts);
        }
    }

    static void write(
            MessageWriter out,
            PgType type,
            boolean isBinary,
            @Nullable Object value,
            Formats texts) {
        if (value == null) {
            out.putInt(NULL);
        } else if (isBinary) {
            writeBinary(out, type, value, texts);
        } else {
            writeText(out, type, value, texts);
        }
    }

    static boolean isBinary(short[] formats, int column) {
        if (formats.length == 0) {
            return false;
        }
        int code = formats[formats.length == 1 ? 0 : column];
        if (code != 0 && code != 1) {
            throw SqlErrors.invalidParameter("unsupported format code: " + code);
        }
        return code == 1;
    }

    private static void writeBinary(MessageWriter out, PgType type, Object value, Formats texts) {
        switch (value) {
            case Integer number -> out.putInt(4).putInt(number);
            case Bytes bytes -> out.putInt(bytes.length()).put(bytes.bytes());
            default -> {
                var bytes = type.codec().encode(value, texts);
                out.putInt(bytes.length).put(bytes);
            }
        }
    }

    private static void writeText(MessageWriter out, PgType type, Object value, Formats texts) {
        if (value instanceof Number number && isWhole(type)) {
            out.putDigits(number.longValue());
            return;
        }
        var slices = TextSlices.of(type, value, texts);
        if (slices != null) {
            var large = ByteSlices.of(() -> slices.get().map(texts.encoding()::encode));
            // A length beyond an `int` is refused when the message is finished.
            out.putInt((int) large.length()).put(large);
            return;
        }
        var bytes = texts.encoding().encode(type.codec().format(value, texts));
        out.putInt(bytes.length).put(bytes);
    }

    /// Returns whether a type's text form is just its decimal digits.
    private static boolean isWhole(PgType type) {
        return switch (type.oid()) {
            case 20, 21, 23, 26 -> true;
            default -> false;
        };
    }
}
