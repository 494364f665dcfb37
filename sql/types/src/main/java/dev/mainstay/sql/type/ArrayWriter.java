package dev.mainstay.sql.type;

/// Writes an array literal, such as `[0:1]={1,NULL}`.
final class ArrayWriter {

    private final PgArray array;
    private final Formats formats;
    private final StringBuilder text = new StringBuilder();
    private int next;

    ArrayWriter(PgArray array, Formats formats) {
        this.array = array;
        this.formats = formats;
    }

    String write() {
        if (array.elements().length == 0) {
            return "{}";
        }
        for (int bound : array.lowerBounds()) {
            if (bound != 1) {
                writeBounds();
                break;
            }
        }
        write(0);
        return text.toString();
    }

    private void writeBounds() {
        for (int i = 0; i < array.dimensions(); i++) {
            int lower = array.lowerBounds()[i];
            text.append('[').append(lower).append(':');
            text.append(lower + array.lengths()[i] - 1).append(']');
        }
        text.append('=');
    }

    /// Recurses once per dimension, so at most six times.
    private void write(int dimension) {
        var type = array.elementType();
        text.append('{');
        for (int i = 0; i < array.lengths()[dimension]; i++) {
            if (i > 0) {
                text.append(type.delimiter());
            }
            if (dimension < array.dimensions() - 1) {
                write(dimension + 1);
                continue;
            }
            var element = array.elements()[next++];
            if (element == null) {
                text.append("NULL");
            } else {
                append(type.codec().format(element, formats), type.delimiter());
            }
        }
        text.append('}');
    }

    private void append(String element, char delimiter) {
        ValueLimit.check((long) text.length() + element.length());
        if (!needsQuotes(element, delimiter)) {
            text.append(element);
            return;
        }
        text.append('"');
        for (int i = 0; i < element.length(); i++) {
            char c = element.charAt(i);
            if (c == '"' || c == '\\') {
                ValueLimit.check(text.length());
                text.append('\\');
            }
            text.append(c);
        }
        text.append('"');
    }

    private static boolean needsQuotes(String element, char delimiter) {
        for (int i = 0; i < element.length(); i++) {
            char c = element.charAt(i);
            if (c == '"'
                    || c == '\\'
                    || c == '{'
                    || c == '}'
                    || c == delimiter
                    || Ascii.isSpace(c)) {
                return true;
            }
        }
        return element.isEmpty() || element.equalsIgnoreCase("null");
    }
}
