package dev.mainstay.sql.script;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.StringJoiner;

/// A client of PostgreSQL's simple query protocol. JDBC will not do: it hides the command tags.
final class PostgresConnection implements ScratchServer.Client {

    private static final int PROTOCOL_VERSION = 3 << 16;

    private final SocketChannel channel;
    private final DataInputStream in;

    /// Logs in as `postgres`, whom the server must trust.
    ///
    /// @param options as in PGOPTIONS
    PostgresConnection(SocketAddress address, String database, String options) {
        try {
            channel = SocketChannel.open(address);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        in = new DataInputStream(Channels.newInputStream(channel));
        var fields =
                "user\0postgres\0database\0%s\0options\0%s\0\0"
                        .formatted(database, options)
                        .getBytes(UTF_8);
        var startup = ByteBuffer.allocate(8 + fields.length);
        var _ = exchange(startup.putInt(startup.capacity()).putInt(PROTOCOL_VERSION).put(fields));
    }

    @Override
    public String ask(String sql) {
        var text = (sql + "\0").getBytes(UTF_8);
        var query = ByteBuffer.allocate(5 + text.length);
        return exchange(query.put((byte) 'Q').putInt(4 + text.length).put(text));
    }

    /// Sends a message, and reads up to ReadyForQuery.
    private String exchange(ByteBuffer message) {
        var answer = new StringBuilder();
        try {
            channel.write(message.flip());
            while (true) {
                int type = in.readUnsignedByte();
                var body = in.readNBytes(in.readInt() - 4);
                switch (type) {
                    case 'D' -> answer.append(row(ByteBuffer.wrap(body))).append('\n');
                    case 'C' -> answer.append(new String(body, UTF_8).replace('\0', '\n'));
                    case 'E' -> answer.append(error(new String(body, UTF_8))).append('\n');
                    case 'G' -> throw new IOException("scripts cannot use COPY FROM STDIN");
                    case 'Z' -> {
                        return answer.toString();
                    }
                    default -> {}
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("after: " + answer, e);
        }
    }

    private static String row(ByteBuffer body) {
        var row = new StringJoiner("|");
        for (int columns = body.getShort(); columns > 0; columns--) {
            var value = new byte[Math.max(0, body.getInt())];
            body.get(value);
            row.add(new String(value, UTF_8));
        }
        return row.toString();
    }

    private static String error(String body) {
        var fields = new HashMap<Character, String>();
        for (var field : body.split("\0", 0)) {
            fields.put(field.charAt(0), field.substring(1));
        }
        return "! " + fields.get('C') + " " + fields.get('M');
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
