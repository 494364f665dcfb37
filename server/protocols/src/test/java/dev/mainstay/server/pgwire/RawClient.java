package dev.mainstay.server.pgwire;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// Speaks the protocol message by message, and shows the answers as text.
///
/// A script is a line of messages, separated by ` | `: a letter, then what the message holds:
///
/// ```text
/// Q text    P name text    B portal statement value…    E portal rows    D S name    C P name
/// H    S    d data    c    f reason    y (of no meaning)
/// ```
///
/// `''` is an empty name. After the name of P parameter types may follow in brackets, after the
/// statement of B the formats of the result: `P a[23,0] select $1`, `B '' a[1] x`. A value `~` is
/// NULL, one of digits behind `0x` is binary.
public final class RawClient implements AutoCloseable {

    private static final int VERSION = 3 << 16;
    private static final char CLOSED = 0;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private final List<String> greeting;

    /// Of the last message.
    private char type;

    public RawClient(int port, String database) throws IOException {
        this(port, database, "postgres");
    }

    RawClient(int port, String database, String user) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(60_000);
        in = new DataInputStream(socket.getInputStream());
        out = new DataOutputStream(socket.getOutputStream());
        var body = new ByteArrayOutputStream();
        for (var word : new String[] {"user", user, "database", database, ""}) {
            text(body, word);
        }
        out.writeInt(body.size() + 8);
        out.writeInt(VERSION);
        body.writeTo(out);
        out.flush();
        greeting = answers();
    }

    public List<String> greeting() {
        return greeting;
    }

    /// Sends a script at once, then reads until as many cycles are over as it asks for.
    public String run(String script) throws IOException {
        int cycles = 0;
        for (var message : script.split(" \\| ", -1)) {
            char type = message.charAt(0);
            cycles += type == 'Q' || type == 'S' || type == 'y' ? 1 : 0;
            send(type, message.substring(1).strip());
        }
        out.flush();
        var answers = new ArrayList<String>();
        for (int i = 0; i < cycles; i++) {
            answers.addAll(answers());
            if (answers.getLast().equals("closed")) {
                break;
            }
        }
        return String.join(" ", answers);
    }

    private void send(char type, String rest) throws IOException {
        var body = new ByteArrayOutputStream();
        switch (type) {
            case 'Q', 'f' -> text(body, rest);
            case 'P' -> parse(body, rest.split(" ", 2));
            case 'B' -> bind(body, rest.split(" ", -1));
            case 'E' -> {
                var words = rest.split(" ", -1);
                text(body, name(words[0]));
                number(body, words.length > 1 ? Integer.parseInt(words[1]) : 0, 4);
            }
            case 'D', 'C' -> {
                body.write(rest.charAt(0));
                text(body, name(rest.substring(2)));
            }
            case 'd' -> body.writeBytes(unescape(rest).getBytes(StandardCharsets.UTF_8));
            default -> {}
        }
        out.writeByte(type);
        out.writeInt(body.size() + 4);
        body.writeTo(out);
    }

    private static String unescape(String text) {
        return text.replace("\\n", "\n").replace("\\t", "\t");
    }

    private static void parse(ByteArrayOutputStream body, String[] words) {
        text(body, name(words[0]));
        text(body, words.length > 1 ? words[1] : "");
        var types = brackets(words[0]);
        number(body, types.size(), 2);
        types.forEach(type -> number(body, type, 4));
    }

    private static void bind(ByteArrayOutputStream body, String[] words) {
        text(body, name(words[0]));
        text(body, name(words[1]));
        number(body, words.length - 2, 2);
        for (int i = 2; i < words.length; i++) {
            number(body, words[i].startsWith("0x") ? 1 : 0, 2);
        }
        number(body, words.length - 2, 2);
        for (int i = 2; i < words.length; i++) {
            if (words[i].equals("~")) {
                number(body, -1, 4);
                continue;
            }
            var value =
                    words[i].startsWith("0x")
                            ? HexFormat.of().parseHex(words[i].substring(2))
                            : words[i].getBytes(StandardCharsets.UTF_8);
            number(body, value.length, 4);
            body.writeBytes(value);
        }
        var formats = brackets(words[1]);
        number(body, formats.size(), 2);
        formats.forEach(format -> number(body, format, 2));
    }

    private static String name(String word) {
        var name = word.contains("[") ? word.substring(0, word.indexOf('[')) : word;
        return name.equals("''") ? "" : name;
    }

    private static List<Integer> brackets(String word) {
        var numbers = new ArrayList<Integer>();
        if (word.contains("[")) {
            var inside = word.substring(word.indexOf('[') + 1, word.length() - 1);
            for (var number : inside.split(",", -1)) {
                numbers.add(Integer.parseInt(number));
            }
        }
        return numbers;
    }

    private static void text(ByteArrayOutputStream body, String text) {
        body.writeBytes(text.getBytes(StandardCharsets.UTF_8));
        body.write(0);
    }

    private static void number(ByteArrayOutputStream body, int value, int bytes) {
        for (int i = bytes - 1; i >= 0; i--) {
            body.write(value >>> (8 * i));
        }
    }

    /// Answers up to the next ReadyForQuery.
    public List<String> answers() throws IOException {
        var answers = new ArrayList<String>();
        do {
            answers.add(next());
        } while (type != 'Z' && type != CLOSED);
        return answers;
    }

    /// The next message, which nobody may have asked for.
    public String next() throws IOException {
        try {
            type = (char) in.readUnsignedByte();
        } catch (EOFException e) {
            type = CLOSED;
            return "closed";
        }
        var body = new byte[in.readInt() - 4];
        in.readFully(body);
        return show(type, ByteBuffer.wrap(body));
    }

    /// The payload of the next message, which must be a notification.
    public String nextPayload() throws IOException {
        if (in.readUnsignedByte() != 'A') {
            throw new IOException("not a notification");
        }
        var body = ByteBuffer.wrap(in.readNBytes(in.readInt() - 4)).position(Integer.BYTES);
        var _ = text(body);
        return text(body);
    }

    private static String show(char type, ByteBuffer body) {
        return switch (type) {
            case 'Z' -> "Ready(" + (char) body.get() + ")";
            case 'C' -> "Done(" + text(body) + ")";
            case 'S' -> text(body) + "=" + text(body);
            case 'E', 'N' -> error(type, body);
            case 'T' -> columns(body);
            case 'D' -> row(body);
            case 't' -> types(body);
            case 'd' -> "Data(" + escape(StandardCharsets.UTF_8.decode(body).toString()) + ")";
            case 'G', 'H' -> (type == 'G' ? "CopyIn(" : "CopyOut(") + body.get() + ")";
            default -> String.valueOf(type);
        };
    }

    private static String escape(String text) {
        return text.replace("\n", "\\n").replace("\t", "\\t");
    }

    private static String text(ByteBuffer body) {
        var text = new ByteArrayOutputStream();
        for (byte c = body.get(); c != 0; c = body.get()) {
            text.write(c);
        }
        return text.toString(StandardCharsets.UTF_8);
    }

    private static String error(char type, ByteBuffer body) {
        var shown = new StringBuilder(type == 'E' ? "Error(" : "Notice(");
        for (byte field = body.get(); field != 0; field = body.get()) {
            var value = text(body);
            switch (field) {
                case 'C' -> shown.append(value);
                case 'M' -> shown.append(' ').append(value);
                case 'P' -> shown.append(" at ").append(value);
                case 'W' -> shown.append(" in ").append(escape(value));
                case 'V' -> shown.append(value.equals("FATAL") ? "FATAL " : "");
                default -> {}
            }
        }
        return shown.append(')').toString();
    }

    private static String columns(ByteBuffer body) {
        var shown = new StringBuilder("Columns(");
        for (int count = body.getShort(); count > 0; count--) {
            shown.append(text(body));
            boolean isOfTable = body.getInt() != 0;
            shown.append(isOfTable ? "@" + body.getShort() : "" + skip(body, 2));
            shown.append(':').append(body.getInt());
            body.getShort();
            int typmod = body.getInt();
            shown.append(typmod == -1 ? "" : "/" + typmod).append(body.getShort() == 1 ? "b" : "");
            shown.append(count > 1 ? " " : "");
        }
        return shown.append(')').toString();
    }

    private static String skip(ByteBuffer body, int bytes) {
        body.position(body.position() + bytes);
        return "";
    }

    private static String row(ByteBuffer body) {
        var values = new ArrayList<String>();
        for (int count = body.getShort(); count > 0; count--) {
            int length = body.getInt();
            if (length < 0) {
                values.add("~");
                continue;
            }
            var value = new byte[length];
            body.get(value);
            boolean isText = true;
            for (byte c : value) {
                isText &= c >= ' ' || c < 0;
            }
            values.add(
                    isText
                            ? new String(value, StandardCharsets.UTF_8)
                            : "0x" + HexFormat.of().formatHex(value));
        }
        return "Row(" + String.join(",", values) + ")";
    }

    private static String types(ByteBuffer body) {
        var types = new ArrayList<String>();
        for (int count = body.getShort(); count > 0; count--) {
            types.add(String.valueOf(body.getInt()));
        }
        return "Types(" + String.join(",", types) + ")";
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
