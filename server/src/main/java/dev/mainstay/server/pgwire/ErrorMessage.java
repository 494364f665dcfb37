package dev.mainstay.server.pgwire;

import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Writes ErrorResponse and NoticeResponse messages.
final class ErrorMessage {

    private ErrorMessage() {}

    static void error(MessageWriter out, SqlException error, ClientEncoding encoding)
            throws IOException {
        write(out, 'E', "ERROR", error, encoding);
    }

    /// Writes an error after which the connection ends.
    static void fatal(MessageWriter out, SqlException error, ClientEncoding encoding)
            throws IOException {
        write(out, 'E', "FATAL", error, encoding);
    }

    static void notice(MessageWriter out, Notice notice, ClientEncoding encoding)
            throws IOException {
        write(out, 'N', notice.severity().name(), notice.body(), encoding);
    }

    private static void write(
            MessageWriter out,
            char type,
            String severity,
            SqlException error,
            ClientEncoding encoding)
            throws IOException {
        out.abandon();
        out.begin(type);
        field(out, 'S', severity, encoding);
        field(out, 'V', severity, encoding);
        field(out, 'C', error.code(), encoding);
        field(out, 'M', String.valueOf(error.getMessage()), encoding);
        var fields = error.fields();
        field(out, 'D', fields.detail(), encoding);
        field(out, 'H', fields.hint(), encoding);
        if (fields.position() > 0) {
            char code = fields.query() == null ? 'P' : 'p';
            field(out, code, Integer.toString(fields.position()), encoding);
        }
        field(out, 'q', fields.query(), encoding);
        field(out, 'W', fields.where(), encoding);
        field(out, 's', fields.schema(), encoding);
        field(out, 't', fields.table(), encoding);
        field(out, 'c', fields.column(), encoding);
        field(out, 'd', fields.dataType(), encoding);
        field(out, 'n', fields.constraint(), encoding);
        field(out, 'R', ErrorRoutines.of(error), encoding);
        out.put(0);
        out.finish();
    }

    private static void field(
            MessageWriter out, char letter, @Nullable String text, ClientEncoding encoding) {
        if (text != null) {
            out.put(letter).put(encoding.encodeLossy(text)).put(0);
        }
    }
}
