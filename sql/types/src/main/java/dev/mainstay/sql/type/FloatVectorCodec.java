package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.type.FloatVector.Precision;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.regex.Pattern;

/// The extension types `vector` and `halfvec`. The text form is `[1,2.5]`. The binary form is the
/// number of dimensions and a zero, in two bytes each, and then the elements.
record FloatVectorCodec(Precision precision) implements Codec {

    private static final int HEADER = 4;
    private static final Pattern NOT_FINITE = Pattern.compile("(?i)[+-]?(nan|inf|infinity)");
    private static final Pattern HEXADECIMAL =
            Pattern.compile("(?i)[+-]?0x[0-9a-f.]++(p[+-]?\\d++)?");

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        Interrupts.check();
        int at = Ascii.skipSpace(text, 0);
        if (!text.startsWith("[", at)) {
            throw malformed(text).withDetail("Vector contents must start with \"[\".");
        }
        if (text.startsWith("]", Ascii.skipSpace(text, at + 1))) {
            precision.checkDimensions(0, -1);
        }
        var elements = new float[Math.min(text.length() / 2 + 1, FloatVector.DIMENSIONS_MAX)];
        int count = 0;
        do {
            precision.checkDimensions(count + 1, -1);
            int from = Ascii.skipSpace(text, at + 1);
            int to = endOfNumber(text, from, ']');
            elements[count++] = element(text.substring(from, to), text);
            at = Ascii.skipSpace(text, to);
        } while (text.startsWith(",", at));
        if (!text.startsWith("]", at)) {
            throw malformed(text);
        }
        if (Ascii.skipSpace(text, at + 1) < text.length()) {
            throw malformed(text).withDetail("Junk after closing right brace.");
        }
        precision.checkDimensions(count, typmod);
        return new FloatVector(precision, Arrays.copyOf(elements, count));
    }

    static int endOfNumber(String text, int from, char bracket) {
        int at = from;
        while (at < text.length()
                && text.charAt(at) > ' '
                && text.charAt(at) != ','
                && text.charAt(at) != bracket) {
            at++;
        }
        return at;
    }

    /// Unlike the type `real`, a vector takes a number that is too small as zero.
    private float element(String word, String text) {
        float rounded = precision.round(number(word, precision.typeName(), text));
        if (Float.isInfinite(rounded)) {
            throw FloatVector.outOfRange(word, precision.typeName());
        }
        return rounded;
    }

    /// Reads an element of a text. The result is infinite if the number is too large.
    static float number(String word, String typeName, String text) {
        try {
            if (word.indexOf('x') + word.indexOf('X') > -2 && HEXADECIMAL.matcher(word).matches()) {
                return Float.parseFloat(Ascii.lower(word).contains("p") ? word : word + "p0");
            }
            if (word.endsWith(".") || Ascii.isDigitAt(word, Math.max(0, word.length() - 1))) {
                return Float.parseFloat(word);
            }
        } catch (NumberFormatException _) {
            throw InputErrors.invalidSyntax(typeName, text);
        }
        if (NOT_FINITE.matcher(word).matches()) {
            return FloatVector.finite(FloatText.readReal(word), typeName);
        }
        throw InputErrors.invalidSyntax(typeName, text);
    }

    private SqlException malformed(String text) {
        return InputErrors.invalidSyntax(precision.typeName(), text);
    }

    @Override
    public String format(Object value, Formats formats) {
        Interrupts.check();
        var out = new StringBuilder();
        for (float element : ((FloatVector) value).elements()) {
            out.append(out.isEmpty() ? '[' : ',').append(FloatText.write(element, 1));
        }
        return out.append(']').toString();
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        if (binary.length < HEADER) {
            throw StatementErrors.messageTooShort();
        }
        var in = ByteBuffer.wrap(binary);
        int dimensions = in.getShort();
        precision.checkDimensions(dimensions, typmod);
        int unused = in.getShort();
        if (unused != 0) {
            throw FloatVector.invalid("expected unused to be 0, not " + unused);
        }
        if (binary.length != size(dimensions)) {
            throw binary.length < size(dimensions)
                    ? StatementErrors.messageTooShort()
                    : BinaryInput.malformed();
        }
        return precision.of(elements(binary, 0), typmod);
    }

    @Override
    public Object load(byte[] stored) {
        return load(stored, 0, stored.length);
    }

    @Override
    public Object load(byte[] row, int from, int to) {
        return new FloatVector(precision, elements(row, from));
    }

    private float[] elements(byte[] bytes, int from) {
        var in = ByteBuffer.wrap(bytes).position(from + HEADER);
        var elements = new float[in.getShort(from)];
        if (precision == Precision.SINGLE) {
            in.asFloatBuffer().get(elements);
            return elements;
        }
        for (int i = 0; i < elements.length; i++) {
            elements[i] = Float.float16ToFloat(in.getShort());
        }
        return elements;
    }

    private int size(int dimensions) {
        return HEADER + dimensions * (precision == Precision.HALF ? Short.BYTES : Float.BYTES);
    }

    @Override
    public byte[] encode(Object value) {
        var elements = ((FloatVector) value).elements();
        var out = ByteBuffer.allocate(size(elements.length));
        out.putShort((short) elements.length).putShort((short) 0);
        for (float element : elements) {
            if (precision == Precision.HALF) {
                out.putShort(Float.floatToFloat16(element));
            } else {
                out.putFloat(element);
            }
        }
        return out.array();
    }

    @Override
    public int compare(Object a, Object b) {
        return ((FloatVector) a).compareTo((FloatVector) b);
    }
}
