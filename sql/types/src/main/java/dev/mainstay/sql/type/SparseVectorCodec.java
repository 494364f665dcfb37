package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.StatementErrors;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.regex.Pattern;

/// The extension type `sparsevec`. The text form is `{1:0.5,3:2}/5`, with positions from 1. The
/// binary form has the numbers of dimensions and of elements and a zero, in four bytes each, then
/// the positions from 0, and then the elements.
final class SparseVectorCodec implements Codec {

    private static final String NAME = "sparsevec";
    private static final int HEADER = 12;
    private static final Pattern NOT_ZERO = Pattern.compile("[^eE1-9]*+[1-9]");

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        Interrupts.check();
        long most = text.chars().filter(c -> c == ',').count() + 1;
        SparseVector.checkCount(most);
        var in = new Reader(text);
        if (!in.take('{')) {
            throw in.malformed().withDetail("Vector contents must start with \"{\".");
        }
        // Each pair has the position in its high half, so that the pairs sort by position.
        var pairs = new long[(int) most];
        int count = 0;
        if (!in.take('}')) {
            do {
                long position = in.integer() - 1L;
                in.require(':');
                pairs[count++] =
                        position << 32 | Integer.toUnsignedLong(Float.floatToIntBits(in.element()));
            } while (in.take(','));
            in.require('}');
        }
        if (!in.take('/')) {
            throw in.malformed().withDetail("Unexpected end of input.");
        }
        int dimensions = in.integer();
        if (Ascii.skipSpace(text, in.at) < text.length()) {
            throw in.malformed().withDetail("Junk after closing.");
        }
        SparseVector.checkDimensions(dimensions, typmod);
        var kept =
                Arrays.stream(pairs, 0, count)
                        .filter(pair -> Float.intBitsToFloat((int) pair) != 0)
                        .sorted()
                        .toArray();
        var vector = new SparseVector(dimensions, new int[kept.length], new float[kept.length]);
        for (int i = 0; i < kept.length; i++) {
            vector.positions()[i] = (int) (kept[i] >> 32);
            vector.elements()[i] = Float.intBitsToFloat((int) kept[i]);
        }
        checkPositions(vector);
        return vector;
    }

    /// A position in a text. Its methods skip the white space before what they read.
    private static final class Reader {
        private final String text;
        private int at;

        Reader(String text) {
            this.text = text;
        }

        SqlException malformed() {
            return InputErrors.invalidSyntax(NAME, text);
        }

        boolean take(char wanted) {
            at = Ascii.skipSpace(text, at);
            boolean isThere = at < text.length() && text.charAt(at) == wanted;
            at += isThere ? 1 : 0;
            return isThere;
        }

        void require(char wanted) {
            if (!take(wanted)) {
                throw malformed();
            }
        }

        /// Reads a number that is too large as the largest one.
        int integer() {
            at = Ascii.skipSpace(text, at);
            boolean isNegative = text.startsWith("-", at);
            at += isNegative || text.startsWith("+", at) ? 1 : 0;
            if (!Ascii.isDigitAt(text, at)) {
                throw malformed();
            }
            long number = 0;
            while (Ascii.isDigitAt(text, at)) {
                number = Math.min(Integer.MAX_VALUE, 10 * number + text.charAt(at++) - '0');
            }
            return (int) (isNegative ? -number : number);
        }

        float element() {
            int from = Ascii.skipSpace(text, at);
            at = FloatVectorCodec.endOfNumber(text, from, '}');
            var word = text.substring(from, at);
            float number = FloatVectorCodec.number(word, NAME, text);
            if (Float.isInfinite(number) || (number == 0 && NOT_ZERO.matcher(word).lookingAt())) {
                throw FloatVector.outOfRange(word, NAME);
            }
            return number;
        }
    }

    private static void checkPositions(SparseVector vector) {
        int last = -1;
        for (int position : vector.positions()) {
            if (position < 0 || position >= vector.dimensions()) {
                throw FloatVector.invalid("sparsevec index out of bounds");
            }
            if (position <= last) {
                throw FloatVector.invalid(
                        position < last
                                ? "sparsevec indices must be in ascending order"
                                : "sparsevec indices must not contain duplicates");
            }
            last = position;
        }
    }

    @Override
    public String format(Object value, Formats formats) {
        Interrupts.check();
        var vector = (SparseVector) value;
        var out = new StringBuilder("{");
        for (int i = 0; i < vector.positions().length; i++) {
            out.append(i == 0 ? "" : ",").append(vector.positions()[i] + 1).append(':');
            out.append(FloatText.write(vector.elements()[i], 1));
        }
        return out.append("}/").append(vector.dimensions()).toString();
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        if (binary.length < HEADER) {
            throw StatementErrors.messageTooShort();
        }
        var in = ByteBuffer.wrap(binary);
        int dimensions = in.getInt();
        int count = in.getInt();
        SparseVector.checkDimensions(dimensions, typmod);
        if (count < 0) {
            throw FloatVector.invalid("sparsevec cannot have negative number of elements");
        }
        SparseVector.checkCount(count);
        if (count > dimensions) {
            throw SqlErrors.limitExceeded("sparsevec cannot have more elements than dimensions");
        }
        int unused = in.getInt();
        if (unused != 0) {
            throw FloatVector.invalid("expected unused to be 0, not " + unused);
        }
        if (binary.length != size(count)) {
            throw binary.length < size(count)
                    ? StatementErrors.messageTooShort()
                    : BinaryInput.malformed();
        }
        var vector = load(binary);
        checkPositions(vector);
        for (float element : vector.elements()) {
            if (SparseVector.checked(element) == 0) {
                throw FloatVector.invalid(
                        "binary representation of sparsevec cannot contain zero values");
            }
        }
        return vector;
    }

    @Override
    public SparseVector load(byte[] stored) {
        return load(stored, 0, stored.length);
    }

    @Override
    public SparseVector load(byte[] row, int from, int to) {
        var in = ByteBuffer.wrap(row);
        int count = in.getInt(from + Integer.BYTES);
        var vector = new SparseVector(in.getInt(from), new int[count], new float[count]);
        in.position(from + HEADER).asIntBuffer().get(vector.positions());
        in.position(from + HEADER + count * Integer.BYTES).asFloatBuffer().get(vector.elements());
        return vector;
    }

    private static int size(int count) {
        return HEADER + count * (Integer.BYTES + Float.BYTES);
    }

    @Override
    public byte[] encode(Object value) {
        var vector = (SparseVector) value;
        var out = ByteBuffer.allocate(size(vector.positions().length));
        out.putInt(vector.dimensions()).putInt(vector.positions().length).putInt(0);
        for (int position : vector.positions()) {
            out.putInt(position);
        }
        for (float element : vector.elements()) {
            out.putFloat(element);
        }
        return out.array();
    }

    @Override
    public int compare(Object a, Object b) {
        return ((SparseVector) a).compareTo((SparseVector) b);
    }
}
