package dev.mainstay.client.jdbc;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/// One message of PostgreSQL's protocol.
///
/// @param bytes the whole message, with its type and its length
record Message(byte[] bytes) {

    static final int HEADER = 5;

    /// The type of our own messages, whose body is a letter and then fields with their lengths.
    private static final char FAILOVER = 'm';

    static Message of(char type, byte[] body) {
        var bytes = ByteBuffer.allocate(HEADER + body.length);
        return new Message(bytes.put((byte) type).putInt(4 + body.length).put(body).array());
    }

    /// Returns a message whose body consists of strings that end in a zero byte.
    static Message ofStrings(char type, String... strings) {
        return of(type, utf8(String.join("\0", strings) + "\0"));
    }

    static Message ready(char status) {
        return of('Z', new byte[] {(byte) status});
    }

    static Message error(String state, String text) {
        return ofStrings('E', "SERROR", "VERROR", "C" + state, "M" + text, "");
    }

    static Message failover(char kind, byte[]... fields) {
        var body = ByteBuffer.allocate(1 + Stream.of(fields).mapToInt(one -> 4 + one.length).sum());
        body.put((byte) kind);
        for (var field : fields) {
            body.putInt(field.length).put(field);
        }
        return of(FAILOVER, body.array());
    }

    /// Divides bytes into the messages that they consist of.
    static List<Message> split(byte[] bytes, int from) {
        var messages = new ArrayList<Message>();
        for (int at = from; at < bytes.length; ) {
            int end = at + 1 + ByteBuffer.wrap(bytes).getInt(at + 1);
            messages.add(new Message(Arrays.copyOfRange(bytes, at, end)));
            at = end;
        }
        return messages;
    }

    static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static String text(byte[] utf8) {
        return new String(utf8, StandardCharsets.UTF_8);
    }

    char type() {
        return (char) bytes[0];
    }

    /// Returns the status of ReadyForQuery, or the kind of a failover message.
    char letter() {
        return (char) bytes[HEADER];
    }

    boolean isFailover(char kind) {
        return type() == FAILOVER && letter() == kind;
    }

    /// Returns whether the message ends the answer to an Execute.
    boolean isCompletion() {
        return type() == 'C' || type() == 'I' || type() == 's';
    }

    List<byte[]> fields() {
        var body = ByteBuffer.wrap(bytes).position(HEADER + 1);
        var fields = new ArrayList<byte[]>();
        while (body.hasRemaining()) {
            var field = new byte[body.getInt()];
            body.get(field);
            fields.add(field);
        }
        return fields;
    }

    List<String> strings() {
        var body = new String(bytes, HEADER, bytes.length - HEADER, StandardCharsets.UTF_8);
        return List.of(body.split("\0", -1));
    }

    /// Returns a field of an error, or "" if it has none.
    String errorField(char letter) {
        return strings().stream()
                .filter(field -> field.indexOf(letter) == 0)
                .map(field -> field.substring(1))
                .findFirst()
                .orElse("");
    }

    boolean isFatal() {
        return type() == 'E' && errorField('V').equals("FATAL");
    }
}
