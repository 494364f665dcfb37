package dev.mainstay.sql.type;

/// A reg* type: an oid that is written as its object's name, by [Formats#names].
final class RegCodec extends UnsignedCodec {

    private final int type;

    RegCodec(int type) {
        super(true);
        this.type = type;
    }

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        if (text.equals("-")) {
            return 0L;
        }
        return Ascii.isNumber(text)
                ? super.parse(text, typmod, formats)
                : (Object) formats.names().oid(type, text);
    }

    @Override
    public String format(Object value, Formats formats) {
        long oid = (long) value;
        return oid == 0
                ? (type == Oids.REGOPER || type == Oids.REGOPERATOR ? "0" : "-")
                : formats.names().name(type, oid);
    }
}
