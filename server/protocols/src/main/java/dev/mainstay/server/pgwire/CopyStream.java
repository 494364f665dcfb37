package dev.mainstay.server.pgwire;

import dev.mainstay.sql.copy.ByteSlices;
import dev.mainstay.sql.copy.CopySink;
import dev.mainstay.sql.copy.CopySource;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.Encoding;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/// The COPY sub-protocol: CopyInResponse, CopyOutResponse, CopyData and CopyDone.
final class CopyStream {

    private CopyStream() {}

    static CopySource in(
            MessageReader in,
            MessageWriter out,
            Encoding encoding,
            boolean isBinary,
            int columns,
            AtomicBoolean isLost) {
        begin(out, 'G', isBinary, columns);
        try {
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Source(in, out, encoding, isLost);
    }

    static CopySink out(MessageWriter out, boolean isBinary, int columns) {
        begin(out, 'H', isBinary, columns);
        return new Sink(out);
    }

    private static void begin(MessageWriter out, char type, boolean isBinary, int columns) {
        int format = isBinary ? 1 : 0;
        out.begin(type).put(format).putShort(columns);
        for (int i = 0; i < columns; i++) {
            out.putShort(format);
        }
        out.finishUnchecked();
    }

    /// Reads CopyData messages as one stream of bytes, until CopyDone or CopyFail.
    private static final class Source implements CopySource {

        /// A message's type and length.
        private static final int HEADER_BYTES = 5;

        private final MessageReader in;
        private final MessageWriter out;
        private final Encoding encoding;
        private final AtomicBoolean isLost;
        private boolean isInside;
        private boolean isDone;

        private Source(
                MessageReader in, MessageWriter out, Encoding encoding, AtomicBoolean isLost) {
            this.in = in;
            this.out = out;
            this.encoding = encoding;
            this.isLost = isLost;
        }

        @Override
        public int read(byte[] into, int from, int length) {
            try {
                out.flushNotices();
                while (!isDone) {
                    if (!isInside) {
                        next();
                        continue;
                    }
                    int count = in.read(into, from, length);
                    if (count > 0) {
                        return count;
                    }
                    isInside = false;
                }
                return -1;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public boolean await(int millis) {
            try {
                out.flushNotices();
                while (!isDone && (!isInside || in.isAtEnd())) {
                    isInside = false;
                    if (!in.awaitBuffered(HEADER_BYTES, millis)) {
                        return false;
                    }
                    next();
                }
                return isDone || in.awaitBuffered(1, millis);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private void next() throws IOException {
            int type = in.beginStreaming();
            if (type == 'd') {
                isInside = true;
                return;
            }
            in.collect();
            switch (type) {
                case 'c' -> isDone = true;
                case 'f' -> {
                    isDone = true;
                    throw new SqlException(
                            SqlState.QUERY_CANCELED,
                            "COPY from stdin failed: " + in.getText(encoding));
                }
                // A pipelining client may send Flush and Sync here.
                case 'H', 'S' -> {}
                default -> {
                    // Message boundaries can no longer be trusted.
                    isLost.set(true);
                    throw SqlErrors.protocolViolation(
                            String.format(
                                    "unexpected message type 0x%02X during COPY from stdin", type));
                }
            }
        }
    }

    /// Sends each write as one CopyData message.
    private record Sink(MessageWriter out) implements CopySink {

        @Override
        public void write(byte[] bytes, int from, int length) {
            out.begin('d').put(bytes, from, length);
            out.finishUnchecked();
        }

        @Override
        public void write(List<ByteSlices> row) {
            out.begin('d');
            row.forEach(out::put);
            out.finishUnchecked();
        }

        @Override
        public void end() {
            out.begin('c');
            out.finishUnchecked();
        }
    }
}
