package dev.mainstay.sql.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.ast.SessionStmt.CopyStmt;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.type.Encoding;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Data and errors as PostgreSQL reads and writes them.
class CopyFormatsTest {

    private static final List<CopyColumn> COLUMNS =
            List.of(
                    new CopyColumn("a", Types.get(Oids.INT4), -1),
                    new CopyColumn("b", Types.get(Oids.VARCHAR), 7),
                    new CopyColumn("c", Types.get(Oids.TEXT), -1));

    private static CopyOptions options(String written) {
        var statement = (CopyStmt) Parser.parse("copy t from stdin " + written).getFirst().stmt();
        return CopyOptions.of(statement.options(), true, Encoding.UTF8);
    }

    /// Rows as lists, or the error with its place.
    private static String read(String options, byte[] data) {
        var stream = new ByteArrayInputStream(data);
        // A byte at a time: messages may be cut anywhere.
        CopySource source = (into, from, length) -> stream.read(into, from, Math.min(length, 1));
        var rows = new ArrayList<String>();
        CopyReader reader = null;
        try {
            reader = new CopyReader("t", options(options), COLUMNS, source, Formats.DEFAULT);
            for (var row = reader.next(); row != null; row = reader.next()) {
                rows.add(Arrays.toString(row));
            }
            return String.join(" ", rows);
        } catch (SqlException e) {
            var explained = reader == null ? e : reader.explain(e);
            return explained.getMessage() + " | " + explained.fields().where();
        }
    }

    private static String read(String options, String data) {
        return read(options, data.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void text_isReadWithItsEscapes() {
        assertThat(read("", "1\t\\N\ta\\tb\\x41\\101\\\\\\\nnl\n\\.\nrest"))
                .isEqualTo("[1, null, a\tbAA\\\nnl]");
        assertThat(read("(null 'x', delimiter '|')", "1|x|\\x\r\n2|\\||\r\n"))
                .isEqualTo("[1, null, x] [2, |, ]");
    }

    @Test
    void aNullMarker_matchesOnlyItsOwnCharacters() {
        assertThat(read("(null 'ж')", "1\tж\t?\n")).isEqualTo("[1, null, ?]");
        assertThat(read("(null 'ж', encoding 'latin1')", "1\ta\t?\n")).isEqualTo("[1, a, ?]");
    }

    @Test
    void aFileInAnotherEncoding_isReadRight_orRefusedWithTheCause() {
        var file = "a,b,c\r\n1,x,y\r\n";
        assertThat(read("(format csv, header match)", "\uFEFF" + file)).isEqualTo("[1, x, y]");
        assertThat(read("csv", "\uFEFF\"1\",x,y\n")).isEqualTo("[1, x, y]");
        for (var data : List.of(file, "a,b,c")) {
            assertThat(read("csv header", ("\uFEFF" + data).getBytes(StandardCharsets.UTF_16LE)))
                    .startsWith("invalid byte sequence for encoding \"UTF8\": 0xff");
            assertThat(read("csv header", data.getBytes(StandardCharsets.UTF_16BE)))
                    .startsWith("invalid byte sequence for encoding \"UTF8\": 0x00");
        }
        // The second byte of each character is a backslash.
        assertThat(read("(encoding 'SJIS')", "1\t表\tソ\n".getBytes(Charset.forName("windows-31j"))))
                .isEqualTo("[1, 表, ソ]");
    }

    @Test
    void csv_isReadWithItsQuotes() {
        assertThat(read("csv", "1,\"a\nb\",\"x\"\"y\"\n2,,\"\"\n3,\"\",\\."))
                .isEqualTo("[1, a\nb, x\"y] [2, null, ] [3, , \\.]");
        assertThat(read("(format csv, force_null (b), force_not_null (c))", "1,\"\",\n"))
                .isEqualTo("[1, null, ]");
        assertThat(read("csv force null * force not null *", "1,\"\",\n")).isEqualTo("[1, null, ]");
        assertThat(read("(format csv, header match)", "a,b,d\n"))
                .isEqualTo(
                        "column name mismatch in header line field 3: got \"d\", expected \"c\""
                                + " | COPY t, line 1: \"a,b,d\"");
    }

    @Test
    void faults_areFoundAtTheirPlace() {
        assertThat(read("", "1\ta\n"))
                .isEqualTo("missing data for column \"c\" | COPY t, line 1: \"1\ta\"");
        assertThat(read("", "1\ta\tb\tc\n"))
                .isEqualTo(
                        "extra data after last expected column | COPY t, line 1: \"1\ta\tb\tc\"");
        assertThat(read("", "1\ta\tb\n1\tabcd\tx\n"))
                .isEqualTo(
                        "value too long for type character varying(3)"
                                + " | COPY t, line 2, column b: \"abcd\"");
        assertThat(read("csv", "1,\"a\n"))
                .isEqualTo("unterminated CSV quoted field | COPY t, line 1: \"1,\"a\n\"");
        assertThat(read("(format binary)", "PGCOPY"))
                .isEqualTo("COPY file signature not recognized | COPY t, line 0");
    }

    @Test
    void whatIsWritten_isReadAgain() {
        for (var format : new String[] {"", "csv", "(format binary)", "(format csv, quote '''')"}) {
            var out = new ByteArrayOutputStream();
            var sink =
                    new CopySink() {
                        @Override
                        public void write(byte[] bytes, int from, int length) {
                            out.write(bytes, from, length);
                        }

                        @Override
                        public void end() {}
                    };
            var writer = new CopyWriter(options(format), COLUMNS, sink, Formats.DEFAULT);
            writer.begin();
            writer.write(new @Nullable Object[] {-1, null, "a,'\"\\\n\r\t\u00e4"});
            writer.write(new @Nullable Object[] {null, "", "\\."});
            writer.end();
            assertThat(read(format, out.toByteArray()))
                    .as(format)
                    .isEqualTo("[-1, null, a,'\"\\\n\r\t\u00e4] [null, , \\.]");
        }
    }
}
