package dev.mainstay.sql.function.text;

import static dev.mainstay.sql.function.StrictArguments.bytes;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.Encodings;
import org.jspecify.annotations.Nullable;

/// The functions that convert text between encodings.
public final class Charsets {

    private static final String SQL_ASCII = "SQL_ASCII";

    private Charsets() {}

    public static void register(Builtins builtins) {
        builtins.two(
                        "pg_convert_from",
                        (_, a, b) -> Encodings.named(name(b, "source ")).decode(bytes(a).bytes()))
                .two(
                        "pg_convert_to",
                        (_, a, b) ->
                                Bytes.wrap(
                                        Encodings.named(name(b, "destination ")).encode(text(a))))
                .many(
                        "pg_convert",
                        (_, a) ->
                                convert(
                                        bytes(a[0]),
                                        name(a[1], "source "),
                                        name(a[2], "destination ")))
                .two("length_in_encoding", (_, a, b) -> verify(bytes(a), name(b, "")));
        EncodingNames.register(builtins);
    }

    private static String name(@Nullable Object given, String role) {
        var name = Encodings.supported(text(given));
        if (name == null) {
            throw SqlErrors.invalidParameter(
                    "invalid %sencoding name \"%s\"".formatted(role, text(given)));
        }
        return name;
    }

    private static Bytes convert(Bytes value, String source, String target) {
        var _ = verify(value, source.equals(SQL_ASCII) ? target : source);
        if (source.equals(target) || source.equals(SQL_ASCII) || target.equals(SQL_ASCII)) {
            return value;
        }
        return Bytes.wrap(
                Encodings.named(target).encode(Encodings.named(source).decode(value.bytes())));
    }

    /// Returns the number of characters, or fails if the bytes are malformed.
    private static int verify(Bytes value, String encoding) {
        return (encoding.equals(SQL_ASCII) ? Encodings.uninterpreted() : Encodings.named(encoding))
                .verify(value.bytes());
    }
}
