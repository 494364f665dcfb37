package dev.mainstay.sql.type;

import java.nio.ByteBuffer;
import java.util.Locale;

/// The codecs of the system types xid8, pg_lsn and tid. Their values are unsigned `Long`s.
final class SystemCodecs {

    private static final int BLOCK_SHIFT = 16;

    private SystemCodecs() {}

    static void register(Codecs codecs) {
        codecs.add("xid8in", new Xid8()).add("pg_lsn_in", new Lsn()).add("tidin", new Tid());
    }

    private abstract static class Unsigned implements Codec {

        @Override
        public Object decode(byte[] binary, int typmod) {
            return BinaryInput.fixed(binary, 8).getLong();
        }

        @Override
        public byte[] encode(Object value) {
            return ByteBuffer.allocate(8).putLong((long) value).array();
        }

        @Override
        public int compare(Object a, Object b) {
            return Long.compareUnsigned((long) a, (long) b);
        }
    }

    private static final class Xid8 extends Unsigned {

        @Override
        public Object parse(String text, int typmod, Formats formats) {
            return UnsignedText.lenient(text);
        }

        @Override
        public String format(Object value, Formats formats) {
            return Long.toUnsignedString((long) value);
        }
    }

    /// `16/B374D848`: both halves in hexadecimal.
    private static final class Lsn extends Unsigned {

        @Override
        public Object parse(String text, int typmod, Formats formats) {
            int slash = text.indexOf('/');
            if (slash < 0) {
                throw InputErrors.invalidSyntax("pg_lsn", text);
            }
            return half(text, 0, slash) << 32 | half(text, slash + 1, text.length());
        }

        private static long half(String text, int start, int end) {
            if (start == end || end - start > 8) {
                throw InputErrors.invalidSyntax("pg_lsn", text);
            }
            long value = 0;
            for (int i = start; i < end; i++) {
                int digit = text.charAt(i) < 0x80 ? Character.digit(text.charAt(i), 16) : -1;
                if (digit < 0) {
                    throw InputErrors.invalidSyntax("pg_lsn", text);
                }
                value = value << 4 | digit;
            }
            return value;
        }

        @Override
        public String format(Object value, Formats formats) {
            long lsn = (long) value;
            return hex(lsn >>> 32) + "/" + hex(lsn & 0xFFFF_FFFFL);
        }

        private static String hex(long half) {
            return Long.toHexString(half).toUpperCase(Locale.ROOT);
        }
    }

    /// `(block,row)`, held as `block << 16 | row`.
    private static final class Tid extends Unsigned {

        @Override
        public Object parse(String text, int typmod, Formats formats) {
            int comma = text.indexOf(',');
            int end = text.indexOf(')', Math.max(comma, 0));
            if (!text.startsWith("(") || comma < 0 || end < 0) {
                throw InputErrors.invalidSyntax("tid", text);
            }
            var id = RowId.parse(text.substring(1, comma), text.substring(comma + 1, end));
            if (id != null) {
                return id;
            }
            long block = number(text, 1, comma);
            long row = number(text, comma + 1, end);
            if (row < 0 || row > 0xFFFF) {
                throw InputErrors.invalidSyntax("tid", text);
            }
            return (block & 0xFFFF_FFFFL) << BLOCK_SHIFT | row;
        }

        @Override
        public int compare(Object a, Object b) {
            return RowId.compare(a, b);
        }

        @Override
        public int hash(Object value) {
            return Long.hashCode(RowId.hash(value));
        }

        private static long number(String text, int start, int end) {
            if (start == end) {
                return 0;
            }
            try {
                long value = Long.parseLong(text, start, end, 10);
                if (value >= Integer.MIN_VALUE && value <= 0xFFFF_FFFFL) {
                    return value;
                }
            } catch (NumberFormatException _) {
                // Falls through to the error below.
            }
            throw InputErrors.invalidSyntax("tid", text);
        }

        @Override
        public String format(Object value, Formats formats) {
            if (value instanceof RowId id) {
                return id.text();
            }
            long tid = (long) value;
            return "(" + (tid >>> BLOCK_SHIFT) + "," + (tid & 0xFFFF) + ")";
        }

        @Override
        public Object decode(byte[] binary, int typmod) {
            var id = RowId.load(binary);
            if (id != null) {
                return id;
            }
            var in = BinaryInput.fixed(binary, 6);
            return (in.getInt() & 0xFFFF_FFFFL) << BLOCK_SHIFT | (in.getShort() & 0xFFFF);
        }

        @Override
        public byte[] store(Object value) {
            return value instanceof RowId id ? id.store() : encode(value);
        }

        @Override
        public byte[] encode(Object value) {
            long tid = RowId.number(value, "the binary form of");
            return ByteBuffer.allocate(6)
                    .putInt((int) (tid >>> BLOCK_SHIFT))
                    .putShort((short) tid)
                    .array();
        }
    }
}
