package dev.mainstay.server.kv.json;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import com.google.protobuf.util.JsonFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// JSON as etcd's gateway reads and writes it: 64-bit numbers as strings, bytes as base64, fields
/// by their names in the .proto files, no default values.
final class JsonText {

    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();
    private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();

    private JsonText() {}

    static String print(Message message) {
        try {
            return PRINTER.print(message);
        } catch (InvalidProtocolBufferException e) {
            // Only a message of type Any can fail this way, and this API has none.
            throw new AssertionError(e);
        }
    }

    static void print(Message message, Appendable to) throws IOException {
        PRINTER.appendTo(message, to);
    }

    static Message parse(String text, Message prototype) throws InvalidProtocolBufferException {
        var builder = prototype.newBuilderForType();
        PARSER.merge(text, builder);
        return builder.build();
    }

    static String quote(String text) {
        return print(StringValue.of(text));
    }

    /// Splits `text` into its first `atMost` top-level JSON objects. Malformed text ends up in one
    /// of the pieces, and fails when that is parsed.
    static List<String> split(String text, int atMost) {
        var objects = new ArrayList<String>();
        int depth = 0;
        int begin = 0;
        boolean isInString = false;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (isInString) {
                if (c == '\\') {
                    i++;
                } else if (c == '"') {
                    isInString = false;
                }
            } else if (c == '"') {
                isInString = true;
            } else if (c == '{') {
                depth++;
            } else if (c == '}' && --depth == 0) {
                objects.add(text.substring(begin, i + 1));
                begin = i + 1;
                if (objects.size() == atMost) {
                    return objects;
                }
            }
        }
        var rest = text.substring(begin).strip();
        if (!rest.isEmpty()) {
            objects.add(rest);
        }
        return objects;
    }
}
