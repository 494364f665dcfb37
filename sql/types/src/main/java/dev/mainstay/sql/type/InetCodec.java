package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;

/// The codec of inet and cidr. A cidr has no host bits set, and always shows its prefix length.
final class InetCodec implements Codec {

    private static final int IPV4 = 2;
    private static final int IPV6 = 3;

    private final boolean isCidr;

    InetCodec(boolean isCidr) {
        this.isCidr = isCidr;
    }

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        var value = InetText.read(text, isCidr);
        if (value == null) {
            throw InputErrors.invalidSyntax(isCidr ? "cidr" : "inet", text);
        }
        if (isCidr && !value.isNetwork()) {
            throw SqlErrors.invalidText("invalid cidr value: \"" + text + "\"")
                    .withDetail("Value has bits set to right of mask.");
        }
        return value;
    }

    @Override
    public String format(Object value, Formats formats) {
        var inet = (Inet) value;
        var host = InetText.host(inet);
        return isCidr || inet.bits() < inet.maxBits() ? host + "/" + inet.bits() : host;
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        int length = binary.length < 4 ? -1 : binary[3];
        boolean isShort = length == 4 && binary[0] == IPV4;
        if (!isShort && !(length == 16 && binary[0] == IPV6)) {
            throw invalid("address family");
        }
        if (binary.length != 4 + length) {
            throw invalid("length");
        }
        var address = new byte[length];
        System.arraycopy(binary, 4, address, 0, length);
        var value = new Inet(address, binary[1] & 0xFF);
        if (value.bits() > value.maxBits() || (isCidr && !value.isNetwork())) {
            throw invalid("bits");
        }
        return value;
    }

    private SqlException invalid(String part) {
        return new SqlException(
                SqlState.INVALID_BINARY_REPRESENTATION,
                "invalid %s in external \"%s\" value".formatted(part, isCidr ? "cidr" : "inet"));
    }

    @Override
    public byte[] encode(Object value) {
        var inet = (Inet) value;
        int length = inet.address().length;
        var binary = new byte[4 + length];
        binary[0] = (byte) (length == 4 ? IPV4 : IPV6);
        binary[1] = (byte) inet.bits();
        binary[2] = (byte) (isCidr ? 1 : 0);
        binary[3] = (byte) length;
        System.arraycopy(inet.address(), 0, binary, 4, length);
        return binary;
    }

    @Override
    public int compare(Object a, Object b) {
        return ((Inet) a).compareTo((Inet) b);
    }
}
