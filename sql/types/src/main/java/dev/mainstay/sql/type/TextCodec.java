package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.memory.CheckedText;
import java.nio.charset.StandardCharsets;

/// text, varchar, bpchar, name and others that are plain strings. Without a collator they sort by
/// code points, as PostgreSQL's collation "C" does.
public class TextCodec implements TextualCodec {

    static final TextCodec TEXT = new TextCodec();

    static final TextCodec VARCHAR =
            new TextCodec() {
                @Override
                public Object parse(String text, int typmod, Formats formats) {
                    return Texts.fitVarchar(text, typmod, false);
                }
            };

    static final TextCodec BPCHAR = new BlankPadded();

    static final TextCodec NAME =
            new TextCodec() {
                @Override
                public Object parse(String text, int typmod, Formats formats) {
                    return Texts.clip(text, Texts.NAME_BYTES);
                }
            };

    static final TextCodec CITEXT = new CaseInsensitive(false);

    /// `citext` in a database whose default collation knows only ASCII.
    public static final TextCodec ASCII_CITEXT = new CaseInsensitive(true);

    private TextCodec() {}

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        return text;
    }

    @Override
    public String format(Object value, Formats formats) {
        return (String) value;
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        return parse(BinaryInput.text(binary), typmod, Formats.DEFAULT);
    }

    @Override
    public Object load(byte[] row, int from, int to) {
        return CheckedText.decode(row, from, to - from, StandardCharsets.UTF_8);
    }

    @Override
    public byte[] encode(Object value) {
        return CheckedText.encode((String) value, StandardCharsets.UTF_8);
    }

    @Override
    public int compare(Object a, Object b) {
        return Texts.compare((String) a, (String) b);
    }

    /// Returns the text by which a value is compared.
    public String comparable(Object value) {
        return (String) value;
    }

    @Override
    public int compare(Object a, Object b, Collator collator) {
        return collator.compare(comparable(a), comparable(b));
    }

    @Override
    public int hash(Object value, Collator collator) {
        return collator.hash(comparable(value));
    }

    /// char(n): keeps its trailing blanks, but ignores them in comparisons.
    private static final class BlankPadded extends TextCodec {

        @Override
        public Object parse(String text, int typmod, Formats formats) {
            return Texts.fitBpchar(text, typmod, false);
        }

        @Override
        public String comparable(Object value) {
            return Texts.trimBlanks((String) value);
        }

        @Override
        public int compare(Object a, Object b) {
            return Texts.compare(Texts.trimBlanks((String) a), Texts.trimBlanks((String) b));
        }

        @Override
        public int hash(Object value) {
            return Texts.trimBlanks((String) value).hashCode();
        }
    }

    /// citext: keeps its case, but is compared in lower case. Only its order depends on a collator.
    private static final class CaseInsensitive extends TextCodec {

        private final boolean isAscii;

        CaseInsensitive(boolean isAscii) {
            this.isAscii = isAscii;
        }

        @Override
        public String comparable(Object value) {
            return Texts.mapped((String) value, isAscii ? Ascii::toLower : Character::toLowerCase);
        }

        @Override
        public int compare(Object a, Object b) {
            return Texts.compare(comparable(a), comparable(b));
        }

        @Override
        public int hash(Object value) {
            return comparable(value).hashCode();
        }
    }

    /// The codec of a type that has no input, such as pg_node_tree.
    static final class OutputOnly extends TextCodec {

        private final String name;

        OutputOnly(String name) {
            this.name = name;
        }

        @Override
        public Object parse(String text, int typmod, Formats formats) {
            throw SqlErrors.notSupported("cannot accept a value of type " + name);
        }
    }
}
