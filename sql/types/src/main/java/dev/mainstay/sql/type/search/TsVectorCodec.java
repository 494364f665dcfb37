package dev.mainstay.sql.type.search;

import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.Ascii;
import dev.mainstay.sql.type.BinaryTranscoder;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.TextualCodec;
import dev.mainstay.sql.type.TsVector;
import java.util.Arrays;
import java.util.function.UnaryOperator;

/// The type tsvector, as `'cat':3A,7 'fat':2`.
public final class TsVectorCodec implements TextualCodec {

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        var in = new LexemeScanner(text, "tsvector");
        var vector = new TsVector.Builder();
        while (in.hasMore()) {
            var lexeme = in.lexeme("");
            vector.add(lexeme);
            if (in.accept(':')) {
                do {
                    vector.add(lexeme, position(in));
                } while (in.accept(','));
            }
        }
        return vector.build();
    }

    private static int position(LexemeScanner in) {
        if (!Ascii.isDigit(in.peek())) {
            throw in.syntaxError();
        }
        int number = in.number(TsVector.POSITION_MAX);
        if (number == 0) {
            throw in.error(SqlState.SYNTAX_ERROR, "wrong position info in tsvector");
        }
        int weight = 0;
        while (in.peek() != 0 && in.peek() != ',' && !LexemeScanner.isSpace(in.peek())) {
            char c = in.next();
            if (!Ascii.isDigit(c)) {
                int letter = TsVector.WEIGHTS.indexOf(c == '*' ? 'A' : Character.toUpperCase(c));
                if (letter < 0 || weight != 0) {
                    throw in.syntaxError();
                }
                weight = letter;
            }
        }
        return TsVector.position(number, weight);
    }

    @Override
    public String format(Object value, Formats formats) {
        var vector = (TsVector) value;
        var out = new StringBuilder();
        for (int i = 0; i < vector.size(); i++) {
            LexemeScanner.quote(out.append(i == 0 ? "" : " "), vector.lexeme(i));
            char separator = ':';
            for (int position : vector.positions(i)) {
                out.append(separator).append(TsVector.number(position));
                if (TsVector.weight(position) > 0) {
                    out.append(TsVector.WEIGHTS.charAt(TsVector.weight(position)));
                }
                separator = ',';
            }
        }
        return out.toString();
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        return TsVector.decode(binary);
    }

    @Override
    public Object load(byte[] stored) {
        return TsVector.load(stored);
    }

    @Override
    public byte[] encode(Object value) {
        return ((TsVector) value).bytes();
    }

    @Override
    public int compare(Object a, Object b) {
        return Arrays.compareUnsigned(((TsVector) a).sortKey(), ((TsVector) b).sortKey());
    }

    @Override
    public byte[] convertTexts(byte[] binary, UnaryOperator<byte[]> conversion) {
        return BinaryTranscoder.convert(
                binary,
                conversion,
                entry -> {
                    entry.convertTerminated();
                    int positions = entry.copy(Short.BYTES);
                    entry.copy(positions * Short.BYTES);
                });
    }
}
