package dev.mainstay.sql.copy;

import dev.mainstay.sql.type.Encoding;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.nio.ByteBuffer;

/// Checks COPY data and converts it to UTF-8, before it is cut into lines and fields. In SJIS, GBK
/// and their like the second byte of a character may look like a backslash or a delimiter.
///
/// A bad character fails only when all data before it has been read, so the error names its line.
final class Utf8Source implements CopySource {

    private static final int BLOCK = Thresholds.of(64 << 10, 16);

    private final CopySource source;
    private final Encoding encoding;
    private final byte[] raw = new byte[BLOCK];

    /// The bounds of the bytes in `raw` that are not converted yet.
    private int next;

    private int end;
    private ByteBuffer converted = ByteBuffer.allocate(0);
    private boolean isOver;

    Utf8Source(CopySource source, Encoding encoding) {
        this.source = source;
        this.encoding = encoding;
    }

    @Override
    public int read(byte[] into, int from, int length) {
        while (!converted.hasRemaining()) {
            if (next < end && (isOver || next + encoding.characterLength(raw, next, end) <= end)) {
                throw encoding.errorAt(raw, next, end)
                        .withHint(
                                raw[next] == 0 || (raw[next] & 0xFF) >= 0xFE
                                        ? "The data may be UTF-16. Convert it to UTF-8."
                                        : "Name the encoding of the data with the option"
                                                + " ENCODING.");
            }
            if (isOver) {
                return -1;
            }
            convert();
        }
        int count = Math.min(length, converted.remaining());
        converted.get(into, from, count);
        return count;
    }

    private void convert() {
        end -= next;
        System.arraycopy(raw, next, raw, 0, end);
        int count = source.read(raw, end, raw.length - end);
        isOver = count < 0;
        end += Math.max(0, count);
        next = encoding.decodableEnd(raw, 0, end);
        converted =
                encoding.isUtf8()
                        ? ByteBuffer.wrap(raw, 0, next)
                        : ByteBuffer.wrap(Encoding.UTF8.encode(encoding.decode(raw, 0, next)));
    }

    /// Discards the rest of the data unchecked. Until its end, the client may still fail the COPY.
    void skipRest() {
        while (!isOver) {
            isOver = source.read(raw, 0, raw.length) < 0;
        }
    }
}
