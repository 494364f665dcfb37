package dev.mainstay.sql.type;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The text form of a large value in slices, so that the value can be sent without a copy of its
/// size. Each call of [#get] begins again. No slice ends within a character.
public interface TextSlices extends Supplier<Stream<String>> {

    /// The size above which a value is sent in slices, and the size of a slice.
    int SIZE = 128 << 10;

    /// Returns the slices of a large string or bytea, or null for any other value.
    static @Nullable TextSlices of(PgType type, Object value, Formats formats) {
        if (value instanceof Bytes bytes
                && bytes.length() > SIZE
                && type.codec() instanceof BytesCodec) {
            return of(bytes.bytes(), formats);
        }
        return value instanceof String text && text.length() > SIZE
                ? of(type.codec().format(value, formats))
                : null;
    }

    private static TextSlices of(byte[] bytes, Formats formats) {
        return () ->
                starts(bytes.length)
                        .mapToObj(from -> {
                            int to = Math.min(from + SIZE, bytes.length);
                            return formats.isByteaHex()
                                    ? (from == 0 ? "\\x" : "")
                                            + HexFormat.of().formatHex(bytes, from, to)
                                    : BytesCodec.escape(Arrays.copyOfRange(bytes, from, to));
                        });
    }

    private static TextSlices of(String text) {
        return () ->
                starts(text.length())
                        .mapToObj(from ->
                                text.substring(boundary(text, from), boundary(text, from + SIZE)));
    }

    private static IntStream starts(int length) {
        return IntStream.range(0, Math.ceilDiv(length, SIZE)).map(slice -> slice * SIZE);
    }

    private static int boundary(String text, int at) {
        if (at >= text.length()) {
            return text.length();
        }
        return at > 0 && Character.isLowSurrogate(text.charAt(at)) ? at - 1 : at;
    }
}
