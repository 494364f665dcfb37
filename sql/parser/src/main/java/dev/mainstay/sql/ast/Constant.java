package dev.mainstay.sql.ast;

/// The value of a literal, as the lexer has classified it.
public sealed interface Constant {

    /// Returns the value as text: digits, characters, `true` or `false`; empty for NULL.
    String text();

    record IntegerValue(int ival) implements Constant {
        @Override
        public String text() {
            return Integer.toString(ival);
        }
    }

    /// A number with a point or an exponent, or an integer too large for `int`, as written.
    record FloatValue(String fval) implements Constant {
        @Override
        public String text() {
            return fval;
        }
    }

    record StringValue(String sval) implements Constant {
        @Override
        public String text() {
            return sval;
        }
    }

    /// A bit string: `b` or `x`, followed by the digits.
    record BitStringValue(String bsval) implements Constant {
        @Override
        public String text() {
            return bsval;
        }
    }

    record BooleanValue(boolean boolval) implements Constant {
        @Override
        public String text() {
            return boolval ? "true" : "false";
        }
    }

    record NullValue() implements Constant {
        @Override
        public String text() {
            return "";
        }
    }
}
