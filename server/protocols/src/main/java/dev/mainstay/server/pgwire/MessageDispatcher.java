package dev.mainstay.server.pgwire;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.session.Session;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Decodes each frontend message and calls the session for it.
final class MessageDispatcher {

    private final Session session;
    private final PgClient client;
    private final MessageReader in;
    private final MessageWriter out;

    MessageDispatcher(Session session, PgClient client, MessageReader in, MessageWriter out) {
        this.session = session;
        this.client = client;
        this.in = in;
        this.out = out;
    }

    /// Returns whether ReadyForQuery follows this message, even if it fails.
    static boolean needsReadyForQuery(int type) {
        return type == 'Q' || type == 'S' || type == 'F';
    }

    /// Handles one message, and returns whether ReadyForQuery is due.
    boolean handle(int type) throws IOException {
        switch (type) {
            case 'Q' -> query();
            case 'P' -> parse();
            case 'B' -> bind();
            case 'D' -> describe();
            case 'E' -> execute();
            case 'C' -> close();
            case 'H' -> {
                in.finish();
                out.flush();
            }
            case 'S' -> {
                in.finish();
                session.sync();
            }
            case 'F' -> call();
            // Left over from a COPY that failed.
            case 'd', 'c', 'f' -> {}
            default -> throw new UnknownMessageException(type);
        }
        return needsReadyForQuery(type);
    }

    /// An unknown message type, after which the stream cannot be trusted.
    static final class UnknownMessageException extends IOException {

        private static final long serialVersionUID = 1;

        private final int type;

        UnknownMessageException(int type) {
            super("invalid frontend message type " + type);
            this.type = type;
        }

        SqlException error() {
            return SqlErrors.protocolViolation("invalid frontend message type " + type);
        }
    }

    private void query() {
        var text = in.getText(client.encoding());
        in.finish();
        session.query(text);
        session.sync();
    }

    private void parse() throws IOException {
        var name = in.getText(client.encoding());
        var text = in.getText(client.encoding());
        int count = in.getShort() & 0xFFFF;
        List<Integer> types = count == 0 ? List.of() : new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            types.add(in.getInt());
        }
        in.finish();
        if (in.isFollowedBy('B')) {
            session.parseBeforeBind(name, text, types);
        } else {
            session.parse(name, text, types);
        }
        out.writeEmpty('1');
    }

    private void bind() throws IOException {
        var portal = in.getText(client.encoding());
        var statement = in.getText(client.encoding());
        var arguments = BindArguments.read(in, portal);
        var formats = BindArguments.formats(in);
        in.finish();
        session.bind(portal, statement, arguments, formats, in.isFollowedByExecute());
        out.writeEmpty('2');
    }

    private void call() {
        int function = in.getInt();
        var arguments = BindArguments.read(in, "");
        short format = (short) in.getShort();
        in.finish();
        session.call(function, arguments, format);
        session.sync();
    }

    private void describe() throws IOException {
        int kind = in.getByte();
        var name = in.getText(client.encoding());
        in.finish();
        var described =
                switch (kind) {
                    case 'S' -> session.describeStatement(name);
                    case 'P' -> session.describePortal(name);
                    default ->
                            throw SqlErrors.protocolViolation(
                                    "invalid DESCRIBE message subtype " + kind);
                };
        if (kind == 'S') {
            out.begin('t').putShort(described.parameters().size());
            for (int type : described.parameters()) {
                out.putInt(type);
            }
            out.finish();
        }
        if (described.columns() == null) {
            out.writeEmpty('n');
        } else {
            client.columns(described.columns(), described.formats());
        }
    }

    private void execute() {
        var name = in.getText(client.encoding());
        int max = in.getInt();
        in.finish();
        session.execute(name, Math.max(0, max));
    }

    private void close() throws IOException {
        int kind = in.getByte();
        var name = in.getText(client.encoding());
        in.finish();
        switch (kind) {
            case 'S' -> session.closeStatement(name);
            case 'P' -> session.closePortal(name);
            default -> throw SqlErrors.protocolViolation("invalid CLOSE message subtype " + kind);
        }
        out.writeEmpty('3');
    }
}
