package dev.mainstay.sql.type;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.StringJoiner;
import java.util.function.BiFunction;

/// Multiranges of one range type, as `{[1,3),[5,9)}`.
public record MultirangeCodec(PgType range, RangeCodec ranges) implements ContainerCodec {

    /// Sorts the ranges, and merges those that touch or overlap.
    public PgMultirange of(Collection<PgRange> parts) {
        var order = ranges.order();
        var sorted = new CheckedList<>(parts);
        sorted.removeIf(PgRange::isEmpty);
        sorted.sort(order::compare);
        var joined = new CheckedList<PgRange>();
        for (var part : sorted) {
            var last = joined.isEmpty() ? PgRange.EMPTY : joined.getLast();
            if (order.overlap(last, part) || order.areAdjacent(last, part)) {
                joined.set(joined.size() - 1, order.hull(last, part));
            } else {
                joined.add(part);
            }
        }
        return new PgMultirange(joined);
    }

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        var parts = new CheckedList<PgRange>();
        int at = Ascii.skipSpace(text, 0);
        if (!text.startsWith("{", at)) {
            throw malformed(text, "Missing left brace.");
        }
        at = Ascii.skipSpace(text, at + 1);
        boolean isFirst = true;
        while (!text.startsWith("}", at)) {
            if (!isFirst) {
                if (!text.startsWith(",", at)) {
                    throw malformed(
                            text,
                            at < text.length()
                                    ? "Expected comma or end of multirange."
                                    : "Unexpected end of input.");
                }
                at = Ascii.skipSpace(text, at + 1);
            }
            int end = rangeEnd(text, at);
            parts.add((PgRange) ranges.parse(text.substring(at, end), typmod, formats));
            at = Ascii.skipSpace(text, end);
            isFirst = false;
        }
        if (Ascii.skipSpace(text, at + 1) != text.length()) {
            throw malformed(text, "Junk after closing right brace.");
        }
        return of(parts);
    }

    /// Returns the index after the range's closing bracket, or after the word `empty`.
    private static int rangeEnd(String text, int start) {
        if (text.regionMatches(true, start, "empty", 0, 5)) {
            return start + 5;
        }
        if (!text.startsWith("[", start) && !text.startsWith("(", start)) {
            throw malformed(
                    text,
                    start < text.length() ? "Expected range start." : "Unexpected end of input.");
        }
        boolean isQuoted = false;
        for (int i = start + 1; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\\') {
                i++;
            } else if (c == '"') {
                isQuoted = !isQuoted;
            } else if (!isQuoted && (c == ')' || c == ']')) {
                return i + 1;
            }
        }
        throw malformed(text, "Unexpected end of input.");
    }

    private static SqlException malformed(String text, String detail) {
        return SqlErrors.invalidText("malformed multirange literal: \"" + text + "\"")
                .withDetail(detail);
    }

    @Override
    public String format(Object value, Formats formats) {
        var text = new StringJoiner(",", "{", "}");
        for (var part : ((PgMultirange) value).ranges()) {
            Interrupts.check();
            text.add(ranges.format(part, formats));
        }
        return text.toString();
    }

    @Override
    public Object read(ByteBuffer in, int typmod, BinaryInput.Reader reader) {

        int count = in.getInt();
        long pointerBytes = Integer.toUnsignedLong(count) * Long.BYTES;
        if (pointerBytes >= 1 << 30) {
            // This is PostgreSQL's answer to a text form that is sent as binary.
            throw new SqlException(
                    SqlState.INTERNAL_ERROR, "invalid memory alloc request size " + pointerBytes);
        }
        var parts = new CheckedList<PgRange>();
        for (int i = 0; i < count; i++) {
            if (BinaryInput.value(in, range, typmod, reader) instanceof PgRange part) {
                parts.add(part);
            }
        }
        if (in.hasRemaining()) {
            throw BinaryInput.bytesBehindRange();
        }
        return of(parts);
    }

    @Override
    public byte[] write(Object value, BiFunction<Codec, Object, byte[]> form) {
        var parts =
                ((PgMultirange) value)
                        .ranges().stream().map(part -> form.apply(ranges, part)).toList();
        int size = 4 + parts.stream().mapToInt(part -> 4 + part.length).sum();
        var out = ByteBuffer.allocate(size).putInt(parts.size());
        parts.forEach(part -> out.putInt(part.length).put(part));
        return out.array();
    }

    @Override
    public int compare(Object a, Object b) {
        var left = ((PgMultirange) a).ranges();
        var right = ((PgMultirange) b).ranges();
        for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
            int order = ranges.compare(left.get(i), right.get(i));
            if (order != 0) {
                return order;
            }
        }
        return Integer.compare(left.size(), right.size());
    }

    @Override
    public int hash(Object value) {
        int hash = 1;
        for (var part : ((PgMultirange) value).ranges()) {
            hash = 31 * hash + ranges.hash(part);
        }
        return hash;
    }
}
