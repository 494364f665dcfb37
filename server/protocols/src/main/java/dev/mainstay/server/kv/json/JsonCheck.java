package dev.mainstay.server.kv.json;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.io.StringReader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Validates JSON before protobuf's lenient parser sees it. It refuses unknown enum names, which
/// would become the default, invalid base64, and invalid JSON. It also limits the number of values,
/// since the parser creates objects for all of them at once. One instance serves the messages of
/// one request.
final class JsonCheck {

    /// A little more than four values for each put of the largest transaction that the settings
    /// allow.
    private static final int VALUES_MAX = 500_000;

    private static final Pattern ESCAPE = Pattern.compile("\\\\(u000[aAdD]|.)");

    private int values;
    private boolean hasLineBreaks;

    /// Validates one message, and returns the text to pass to protobuf's parser.
    String check(String text, Descriptor type) throws InvalidProtocolBufferException {
        var in = new JsonReader(new StringReader(text));
        in.setStrictness(Strictness.STRICT);
        try {
            value(in, null, type);
        } catch (InvalidProtocolBufferException e) {
            throw e;
        } catch (IOException | IllegalStateException e) {
            throw new InvalidProtocolBufferException("not JSON: " + e.getMessage());
        }
        return hasLineBreaks ? withoutLineBreaks(text) : text;
    }

    /// Removes escaped line breaks, which some base64 encoders insert.
    private static String withoutLineBreaks(String text) {
        return ESCAPE.matcher(text)
                .replaceAll(found -> {
                    var what = found.group(1);
                    boolean isBreak = what.equals("n") || what.equals("r") || what.length() > 1;
                    return isBreak ? "" : Matcher.quoteReplacement(found.group());
                });
    }

    /// @param field the field that the value belongs to; null for an ignored field
    /// @param type the value's message type, if it is a message
    private void value(JsonReader in, @Nullable FieldDescriptor field, @Nullable Descriptor type)
            throws IOException {
        if (++values > VALUES_MAX) {
            throw new InvalidProtocolBufferException(
                    "the request has more than " + VALUES_MAX + " values");
        }
        switch (in.peek()) {
            case BEGIN_ARRAY -> {
                in.beginArray();
                while (in.hasNext()) {
                    value(in, field, type);
                }
                in.endArray();
            }
            case BEGIN_OBJECT -> {
                in.beginObject();
                while (in.hasNext()) {
                    var name = in.nextName();
                    var inner = type == null ? null : find(type, name);
                    value(in, inner, messageType(inner));
                }
                in.endObject();
            }
            case STRING -> text(in.nextString(), field);
            default -> in.skipValue();
        }
    }

    private static @Nullable FieldDescriptor find(Descriptor type, String name) {
        for (var field : type.getFields()) {
            if (field.getName().equals(name) || field.getJsonName().equals(name)) {
                return field;
            }
        }
        return null;
    }

    private static @Nullable Descriptor messageType(@Nullable FieldDescriptor field) {
        return field != null && field.getJavaType() == JavaType.MESSAGE
                ? field.getMessageType()
                : null;
    }

    private void text(String text, @Nullable FieldDescriptor field)
            throws InvalidProtocolBufferException {
        if (field == null) {
            return;
        }
        if (field.getJavaType() == JavaType.ENUM) {
            var type = field.getEnumType();
            if (type.findValueByName(text) == null) {
                throw new InvalidProtocolBufferException(
                        "unknown value %s for enum %s"
                                .formatted(JsonText.quote(text), type.getFullName()));
            }
        } else if (field.getJavaType() == JavaType.BYTE_STRING) {
            int wrong = notBase64At(text);
            if (wrong >= 0) {
                throw new InvalidProtocolBufferException(
                        "illegal base64 data at input byte " + wrong);
            }
            hasLineBreaks |= text.indexOf('\n') >= 0 || text.indexOf('\r') >= 0;
        }
    }

    /// Returns the index of the first error in `text` by Go's base64 rules, which require padding
    /// and allow line breaks, or -1.
    static int notBase64At(String text) {
        int digits = 0;
        int padding = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\r' || c == '\n') {
                continue;
            }
            boolean isPadding = c == '=' && digits % 4 >= 2 && digits % 4 + padding < 4;
            if (!isPadding && (padding > 0 || !isDigit(c))) {
                return i;
            }
            if (isPadding) {
                padding++;
            } else {
                digits++;
            }
        }
        int rest = (digits + padding) % 4;
        if (rest == 0) {
            return -1;
        }
        return padding > 0 ? text.length() : text.length() - rest;
    }

    private static boolean isDigit(char c) {
        return (c >= 'A' && c <= 'Z')
                || (c >= 'a' && c <= 'z')
                || (c >= '0' && c <= '9')
                || c == '+'
                || c == '/';
    }
}
