package dev.mainstay.server.warmup.client;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A superuser's connection that sends PostgreSQL's messages as libpq does, and discards the rows.
/// A real driver would give the JVM much code to compile that no node needs. Belongs to one thread.
public final class WireClient implements Closeable {

    private static final int PROTOCOL = 3 << 16;
    private static final int TIMEOUT_MILLIS = 60_000;

    /// A driver's startup parameters: names and values in turn.
    private static final List<String> STARTUP =
            List.of(
                    "user",
                    "postgres",
                    "database",
                    "postgres",
                    "client_encoding",
                    "UTF8",
                    "DateStyle",
                    "ISO",
                    "TimeZone",
                    "Etc/UTC",
                    "options",
                    "-c ha.route=leader");

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;

    /// The names of the prepared statements, by their texts.
    private final Map<String, String> prepared = new HashMap<>();

    /// The server's answer that a statement has failed. The connection stays usable.
    public static final class StatementFailure extends IOException {

        private static final long serialVersionUID = 1;

        private StatementFailure(String fields) {
            super(fields);
        }
    }

    /// Logs in on a connected socket, which [#close] closes.
    public WireClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        var startup = bytes(String.join("\0", STARTUP) + "\0\0");
        out.writeInt(startup.length + 8);
        out.writeInt(PROTOCOL);
        out.write(startup);
        out.flush();
        awaitReady();
    }

    /// Runs a statement by the simple protocol.
    public void query(String statement) throws IOException {
        write('Q', bytes(statement + "\0"));
        out.flush();
        awaitReady();
    }

    /// Runs a prepared statement, and prepares it first if it is new.
    public void execute(String statement, Object... arguments) throws IOException {
        send(statement, arguments);
        awaitReady();
    }

    /// Like [#execute], but leaves it to the caller to call [#awaitReady].
    void send(String statement, Object... arguments) throws IOException {
        var name = prepared.get(statement);
        if (name == null) {
            name = "s" + prepared.size();
            prepared.put(statement, name);
            write('P', bytes(name + "\0" + statement + "\0\0\0"));
        }
        write('B', bind(name, arguments));
        write('D', new byte[] {'P', 0});
        write('E', new byte[5]);
        write('S', new byte[0]);
        out.flush();
    }

    private static byte[] bind(String name, Object[] arguments) throws IOException {
        var message = new ByteArrayOutputStream();
        var fields = new DataOutputStream(message);
        fields.write(bytes("\0" + name + "\0\0\0"));
        fields.writeShort(arguments.length);
        for (var argument : arguments) {
            var text = bytes(argument.toString());
            fields.writeInt(text.length);
            fields.write(text);
        }
        // One format for all columns of the result: text.
        fields.writeShort(1);
        fields.writeShort(0);
        return message.toByteArray();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private void write(char kind, byte[] body) throws IOException {
        out.writeByte(kind);
        out.writeInt(body.length + 4);
        out.write(body);
    }

    /// Reads up to ReadyForQuery, and throws [StatementFailure] if an error came before it.
    void awaitReady() throws IOException {
        String error = null;
        int kind;
        do {
            kind = in.readUnsignedByte();
            var body = in.readNBytes(in.readInt() - 4);
            if (kind == 'E') {
                error = new String(body, StandardCharsets.UTF_8).replace('\0', ' ');
            }
        } while (kind != 'Z');
        if (error != null) {
            throw new StatementFailure(error);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
