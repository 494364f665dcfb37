package dev.mainstay.server.pgwire;

import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.Encoding;
import java.io.IOException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Writes ErrorResponse and NoticeResponse messages.
final class ErrorMessage {

    private ErrorMessage() {}

    /// Writes an error, or 22P05 in its place if the client's encoding cannot express it.
    static void error(MessageWriter out, SqlException error, Encoding encoding) throws IOException {
        try {
            write(out, 'E', "ERROR", error, encoding::encode);
        } catch (SqlException untranslatable) {
            write(out, 'E', "ERROR", untranslatable, encoding::encodeEscaped);
        }
    }

    /// Writes an error after which the connection ends.
    static void fatal(MessageWriter out, SqlException error, Encoding encoding) throws IOException {
        write(out, 'E', "FATAL", error, encoding::encodeEscaped);
    }

    static void notice(MessageWriter out, Notice notice, Encoding encoding) throws IOException {
        try {
            write(out, 'N', notice.severity().name(), notice.body(), encoding::encode);
        } catch (SqlException untranslatable) {
            // A function may catch this error and go on.
            out.abandon();
            throw untranslatable;
        }
    }

    private static void write(
            MessageWriter out,
            char type,
            String severity,
            SqlException error,
            Function<String, byte[]> encoding)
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
        var routine = ErrorRoutines.of(error);
        if (routine != null) {
            // Clients expect these three fields together.
            field(out, 'F', routine.file(), encoding);
            field(out, 'L', "0", encoding);
            field(out, 'R', routine.name(), encoding);
        }
        out.put(0);
        out.finish();
    }

    private static void field(
            MessageWriter out,
            char letter,
            @Nullable String text,
            Function<String, byte[]> encoding) {
        if (text != null) {
            out.put(letter).put(encoding.apply(text.replace('\0', ' '))).put(0);
        }
    }
}
