package dev.mainstay.sql.copy;

import dev.mainstay.statemachine.tuning.Thresholds;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;

/// Converts COPY data to UTF-8 before it is cut into lines and fields. In SJIS, GBK and their like
/// the second byte of a character may look like a backslash or a delimiter.
final class Utf8Source implements CopySource {

    private static final int BLOCK = Thresholds.of(8 << 10, 16);

    private final CopySource source;
    private final CharsetDecoder decoder;
    private final ByteBuffer raw = ByteBuffer.allocate(BLOCK);
    private ByteBuffer converted = ByteBuffer.allocate(0);
    private boolean isOver;

    Utf8Source(CopySource source, Charset charset) {
        this.source = source;
        this.decoder = charset.newDecoder();
    }

    static boolean isNeededFor(Charset charset) {
        return !charset.equals(StandardCharsets.UTF_8)
                && charset.newEncoder().maxBytesPerChar() > 1;
    }

    @Override
    public int read(byte[] into, int from, int length) {
        while (!converted.hasRemaining()) {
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
        int count = source.read(raw.array(), raw.position(), raw.remaining());
        isOver = count < 0;
        raw.position(raw.position() + Math.max(0, count)).flip();
        var text = CharBuffer.allocate(raw.remaining());
        if (decoder.decode(raw, text, isOver).isError()) {
            throw FieldReader.invalidBytes(decoder.charset(), raw.get() & 0xFF);
        }
        raw.compact();
        converted = StandardCharsets.UTF_8.encode(text.flip());
    }
}
