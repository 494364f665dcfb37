package dev.mainstay.sql.type;

/// oid, xid and cid: four bytes without a sign, held as a `Long`.
class UnsignedCodec implements Codec {

    static final UnsignedCodec OID = new UnsignedCodec(true);

    /// xid and cid take any text, as C's `strtoul` does.
    static final UnsignedCodec XID = new UnsignedCodec(false);

    private static final long MASK = 0xFFFF_FFFFL;

    private final boolean isStrict;

    UnsignedCodec(boolean isStrict) {
        this.isStrict = isStrict;
    }

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        return isStrict ? oid(text) : UnsignedText.lenient(text) & MASK;
    }

    private static long oid(String text) {
        var number = Ascii.trim(text);
        int digits = number.startsWith("-") || number.startsWith("+") ? 1 : 0;
        long value = 0;
        for (int i = digits; i < number.length(); i++) {
            char c = number.charAt(i);
            if (!Ascii.isDigit(c)) {
                throw InputErrors.invalidSyntax("oid", text);
            }
            value = Math.min(value * 10 + c - '0', MASK + 1);
        }
        if (number.length() == digits) {
            throw InputErrors.invalidSyntax("oid", text);
        }
        // Old dumps have oids as signed numbers.
        boolean isNegative = number.charAt(0) == '-';
        if (value > (isNegative ? MASK / 2 + 1 : MASK)) {
            throw InputErrors.outOfRange("oid", text);
        }
        return (isNegative ? -value : value) & MASK;
    }

    @Override
    public String format(Object value, Formats formats) {
        return value.toString();
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        return BinaryInput.fixed(binary, 4).getInt() & MASK;
    }

    @Override
    public byte[] encode(Object value) {
        return IntegerCodec.INT4.encode(value);
    }

    @Override
    public int compare(Object a, Object b) {
        return Long.compare((long) a, (long) b);
    }
}
