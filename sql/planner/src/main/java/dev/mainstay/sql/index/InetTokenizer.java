package dev.mainstay.sql.index;

import dev.mainstay.sql.index.TokenQuery.Span;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.type.Inet;
import java.util.ArrayList;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/// A token for the network of an address: its family, its first address and the length of its mask.
/// A network's subnets directly follow the network, and its few supernets are looked up one by one.
record InetTokenizer() implements Tokenizer {

    @Override
    public void tokens(Object value, Consumer<byte[]> to) {
        to.accept(token((Inet) value, ((Inet) value).bits()));
    }

    private static byte[] token(Inet inet, int bits) {
        return token(address(inet, bits, false), bits);
    }

    private static byte[] token(byte[] address, int bits) {
        return new KeyBuilder().int1(address.length).raw(address).int1(bits).toByteArray();
    }

    /// Returns the first or last address of the network with a mask of this length.
    static byte[] address(Inet inet, int bits, boolean isLast) {
        var address = inet.address().clone();
        for (int i = bits / 8; i < address.length; i++) {
            int host = 0xFF >> Math.max(0, bits - 8 * i);
            address[i] = (byte) (isLast ? address[i] | host : address[i] & ~host);
        }
        return address;
    }

    @Override
    public TokenQuery query(String operator, Object operand, ToDoubleFunction<String> settings) {
        var inet = (Inet) operand;
        var own = Span.of(token(inet, inet.bits()));
        var spans = new ArrayList<Span>();
        if (operator.equals("&&") || operator.startsWith(">>")) {
            for (int bits = 0; bits < inet.bits(); bits++) {
                spans.add(Span.of(token(inet, bits)));
            }
        }
        switch (operator) {
            case "=" -> {
                return new TokenQuery.Token(own.from());
            }
            case ">>" -> {}
            case ">>=" -> spans.add(own);
            case "&&", "<<", "<<=" ->
                    spans.add(new Span(own.from(), token(address(inet, inet.bits(), true), 0xFF)));
            case "<", "<=" -> spans.add(new Span(new byte[] {1}, own.to()));
            case ">", ">=" -> spans.add(new Span(own.from(), new byte[] {(byte) 0xFF}));
            default -> {
                return TokenQuery.all();
            }
        }
        return TokenQuery.spans(spans);
    }
}
