package dev.mainstay.jepsen.protocol;

import static dev.mainstay.jepsen.protocol.Message.counted;
import static dev.mainstay.jepsen.protocol.Message.int2;
import static dev.mainstay.jepsen.protocol.Message.int4;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;

/// Generates texts, parameters and COPY data in one client encoding. Some of them are malformed. As
/// in [Message], each character of a result stands for a byte.
final class RandomValues {

    private record ClientEncoding(String name, String charset, String letters) {}

    record Parameter(String type, String text, String binary) {}

    /// The second bytes of 表, ソ, 功 and 乗 look like a backslash.
    private static final List<ClientEncoding> ENCODINGS =
            List.of(
                    new ClientEncoding("UTF8", "UTF-8", "é€表"),
                    new ClientEncoding("SQL_ASCII", "UTF-8", "éж"),
                    new ClientEncoding("LATIN1", "ISO-8859-1", "éÿ"),
                    new ClientEncoding("WIN1252", "windows-1252", "é€"),
                    new ClientEncoding("KOI8R", "KOI8-R", "жЯ"),
                    new ClientEncoding("SJIS", "windows-31j", "表ソｱ"),
                    new ClientEncoding("EUC_JP", "EUC-JP", "表éｱ"),
                    new ClientEncoding("BIG5", "Big5", "功表"),
                    new ClientEncoding("GB18030", "GB18030", "乗ÿ€"));

    private static final int TEXT_OID = 25;

    private final Random random;
    private final ClientEncoding encoding;

    RandomValues(Random random) {
        this.random = random;
        encoding = pick(ENCODINGS);
    }

    String encoding() {
        return encoding.name();
    }

    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    String pick(String... choices) {
        return pick(List.of(choices));
    }

    boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    String letter() {
        var letter =
                String.valueOf(
                        encoding.letters().charAt(random.nextInt(encoding.letters().length())));
        return new String(
                letter.getBytes(Charset.forName(encoding.charset())), StandardCharsets.ISO_8859_1);
    }

    String word() {
        return pick("a", letter()) + (oneIn(20) ? pick("\201", "\351", "\377") : letter());
    }

    Parameter parameter() {
        var word = word();
        var quoted = '"' + word + '"';
        var element = int4(TEXT_OID) + counted(word);
        var operand = "\1\0\0" + word + '\0';
        var bounds = "\6" + counted(word) + counted(word);
        var oneText = int4(1) + int4(0) + int4(TEXT_OID) + int4(1) + int4(1);
        return pick(
                List.of(
                        new Parameter(
                                pick("text", "varchar(1)", "char(3)", "name", "bytea"), word, word),
                        new Parameter(pick("int4", "oid", "float4", "date"), "20000102", int4(7)),
                        new Parameter(
                                pick("int8", "timestamptz", "float8"),
                                "20000102",
                                int4(1) + int4(7)),
                        new Parameter("numeric", "1.50", int2(1) + int4(0) + int2(2) + int2(15)),
                        new Parameter("json", quoted, quoted),
                        new Parameter(pick("jsonb", "jsonpath"), quoted, '\1' + quoted),
                        new Parameter("text[]", '{' + word + '}', oneText + counted(word)),
                        new Parameter("wire.pair", "(" + word + ",)", int4(2) + element + element),
                        new Parameter("wire.span", "[" + word + ",)", bounds),
                        new Parameter("wire.span_multirange", "{}", int4(1) + counted(bounds)),
                        new Parameter("wire.label", letter(), letter()),
                        new Parameter(
                                "tsvector", word, int4(1) + word + '\0' + int2(1) + int2(200)),
                        new Parameter(
                                "tsquery",
                                word,
                                int4(3) + "\2\4" + int2(200) + operand + operand)));
    }

    String copyData(String format) {
        boolean isBinary = format.equals("binary");
        var data = new StringBuilder(isBinary ? "PGCOPY\n\377\r\n\0" + int4(0) + int4(0) : "");
        var newline = pick("\n", "\n", "\r\n", "\r");
        for (int rows = random.nextInt(4); rows > 0; rows--) {
            var odd =
                    pick(
                            "\\.",
                            "\\.",
                            "\\.x",
                            "a\\.",
                            "\\N",
                            "",
                            "\"a\n\"",
                            "\"",
                            "a\tb,c",
                            "\\351",
                            "\\303\\251",
                            "\0",
                            "a\\",
                            "\n");
            var value = oneIn(3) ? odd : word();
            data.append(isBinary ? int2(1) + counted(value) : value + newline);
        }
        data.append(isBinary ? int2(-1) : "");
        return data.substring(0, oneIn(5) ? random.nextInt(data.length() + 1) : data.length());
    }
}
