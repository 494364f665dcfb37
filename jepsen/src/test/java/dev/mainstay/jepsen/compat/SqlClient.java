package dev.mainstay.jepsen.compat;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A client of PostgreSQL's protocol that keeps what drivers hide: types, tags, all that an error
/// says.
public final class SqlClient implements AutoCloseable {

    private static final int PROTOCOL = 196_608;
    private static final int TIMEOUT_MILLIS = 60_000;

    /// One statement's answer: what it gives, or how it failed.
    ///
    /// @param columns name and type oid
    /// @param error by the letters of the protocol; empty if it went well
    public record Answer(
            List<String> columns,
            List<String> rows,
            String tag,
            Map<Character, String> error,
            List<String> notices) {}

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;

    public SqlClient(int port, String database, Map<String, String> settings) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = new DataInputStream(new java.io.BufferedInputStream(socket.getInputStream()));
        out = new DataOutputStream(new java.io.BufferedOutputStream(socket.getOutputStream()));
        var body = new ByteArrayOutputStream();
        body.write(ByteBuffer.allocate(4).putInt(PROTOCOL).array());
        var all = new TreeMap<>(settings);
        all.put("user", "postgres");
        all.put("database", database);
        for (var setting : all.entrySet()) {
            body.write(text(setting.getKey()));
            body.write(text(setting.getValue()));
        }
        body.write(0);
        out.writeInt(body.size() + 4);
        out.write(body.toByteArray());
        out.flush();
        var signedOn = read();
        if (!signedOn.error.isEmpty()) {
            throw new IOException("cannot sign on: " + signedOn.error);
        }
    }

    private static byte[] text(String text) {
        return (text + "\0").getBytes(StandardCharsets.UTF_8);
    }

    /// Sends one statement; the answer is that of its last part.
    public Answer run(String statement) throws IOException {
        send('Q', text(statement));
        out.flush();
        return read();
    }

    /// Sends one statement by the extended protocol. The server infers the parameters' types.
    public Answer run(String statement, List<String> parameters) throws IOException {
        send('P', text("\0" + statement + "\0\0"));
        var bytes = new ByteArrayOutputStream();
        var bind = new DataOutputStream(bytes);
        // The unnamed portal, the unnamed statement, and no format codes.
        bind.writeInt(0);
        bind.writeShort(parameters.size());
        for (var parameter : parameters) {
            var value = parameter.getBytes(StandardCharsets.UTF_8);
            bind.writeInt(value.length);
            bind.write(value);
        }
        bind.writeShort(0);
        send('B', bytes.toByteArray());
        send('D', text("P"));
        send('E', new byte[5]);
        send('S', new byte[0]);
        out.flush();
        return read();
    }

    /// Sends one statement by the extended protocol, and asks for all values in binary.
    Answer runBinary(String statement) throws IOException {
        send('P', text("\0" + statement + "\0\0"));
        // No names, no parameter formats, no parameters, and one result format: 1.
        send('B', new byte[] {0, 0, 0, 0, 0, 0, 0, 1, 0, 1});
        send('E', new byte[5]);
        send('S', new byte[0]);
        out.flush();
        return read();
    }

    private void send(char kind, byte[] body) throws IOException {
        out.writeByte(kind);
        out.writeInt(body.length + 4);
        out.write(body);
    }

    private Answer read() throws IOException {
        var columns = new ArrayList<String>();
        var rows = new ArrayList<String>();
        var notices = new ArrayList<String>();
        var error = new TreeMap<Character, String>();
        var tag = "";
        while (true) {
            char kind = (char) in.readByte();
            var body = ByteBuffer.wrap(in.readNBytes(in.readInt() - 4));
            switch (kind) {
                case 'T' -> {
                    columns.clear();
                    rows.clear();
                    for (int left = body.getShort(); left > 0; left--) {
                        columns.add(column(body));
                    }
                }
                case 'D' -> rows.add(row(body));
                case 'C' -> tag = string(body);
                case 'E' -> error.putAll(fields(body));
                case 'N' -> notices.add(fields(body).toString());
                case 'G' -> fail("copy is not for this client");
                case 'Z' -> {
                    return new Answer(columns, rows, tag, error, notices);
                }
                default -> {
                    // Settings, keys, empty answers: nothing to compare.
                }
            }
        }
    }

    private void fail(String why) throws IOException {
        send('f', text(why));
        out.flush();
    }

    private static String column(ByteBuffer body) {
        var name = string(body);
        body.position(body.position() + 6);
        int type = body.getInt();
        int length = body.getShort();
        int typmod = body.getInt();
        body.getShort();
        // Types that users make have numbers of their own on each server.
        return "%s:%s:%d:%d".formatted(name, type < 16_384 ? type : "own", length, typmod);
    }

    private static String row(ByteBuffer body) {
        var values = new ArrayList<String>();
        for (int left = body.getShort(); left > 0; left--) {
            int length = body.getInt();
            if (length < 0) {
                values.add("∅");
            } else {
                var value = new byte[length];
                body.get(value);
                values.add(new String(value, StandardCharsets.UTF_8));
            }
        }
        return String.join("|", values);
    }

    private static Map<Character, String> fields(ByteBuffer body) {
        var found = new TreeMap<Character, String>();
        for (char letter = (char) body.get(); letter != 0; letter = (char) body.get()) {
            found.put(letter, string(body));
        }
        // Where in the server's own sources it was raised.
        found.keySet().removeAll(List.of('F', 'L', 'R', 'V'));
        return found;
    }

    private static String string(ByteBuffer body) {
        int begin = body.position();
        while (body.get() != 0) {
            // To the end of the text.
        }
        var text = new byte[body.position() - 1 - begin];
        body.get(begin, text);
        return new String(text, StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
