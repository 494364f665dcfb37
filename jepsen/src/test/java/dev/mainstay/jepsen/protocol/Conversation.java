package dev.mainstay.jepsen.protocol;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Sends messages over a connection, and records what has arrived at each [Message#WAIT].
///
/// Like a driver, this client knows from the protocol which answers are due, and blocks for exactly
/// those. So only a server that withholds an answer makes a timeout run out. An answer too many
/// shows at the next wait. The record has each request, marked `>`, before its answers.
final class Conversation implements Closeable {

    private static final int TIMEOUT_MILLIS = Integer.getInteger("protocol.timeout", 60) * 1000;

    /// Stands for an answer that was due and has not come.
    static final Message SILENCE = new Message('!', "no answer");

    private final Socket socket;
    private final DataInputStream in;
    private final Deque<Message> unanswered = new ArrayDeque<>();
    private final List<Message> received = new ArrayList<>();

    /// After an error in the extended protocol, the server skips all messages up to Sync.
    private boolean isSkipping;

    /// The Query or Execute for whose COPY the server expects data.
    private @Nullable Message copying;

    Conversation(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        logIn();
    }

    private void logIn() throws IOException {
        var parameters = "user\0postgres\0ha.route\0leader\0TimeZone\0UTC\0search_path\0wire\0\0";
        write(framed(Message.int4(3 << 16) + parameters));
        readUntil("Z");
    }

    List<Message> exchange(List<Message> messages) throws IOException {
        received.clear();
        var unsent = new StringBuilder();
        try {
            for (var message : messages) {
                if (message.equals(Message.WAIT)) {
                    write(unsent.toString());
                    unsent.setLength(0);
                    while (!unanswered.isEmpty()) {
                        await(unanswered.remove());
                    }
                    received.add(message);
                } else {
                    unsent.append(message.type()).append(framed(message.body()));
                    unanswered.add(message);
                }
            }
        } catch (SocketTimeoutException _) {
            received.add(SILENCE);
        } catch (EOFException | SocketException _) {
            received.add(new Message('!', "closed"));
        }
        return List.copyOf(received);
    }

    private void await(Message sent) throws IOException {
        if (copying == null ? sent.isOneOf("dcfH") : sent.isOneOf("dHS")) {
            return;
        }
        var request = copying == null ? sent : copying;
        if (isSkipping && request.type() != 'S') {
            return;
        }
        received.add(new Message('>', request.type() + request.body()));
        char last =
                readUntil(
                        switch (request.type()) {
                            case 'P' -> "1E";
                            case 'B' -> "2E";
                            case 'C' -> "3E";
                            case 'D' -> "TnE";
                            case 'E' -> "CIsGE";
                            default -> "ZG";
                        });
        isSkipping = last == 'E';
        copying = last == 'G' ? request : null;
    }

    private char readUntil(String types) throws IOException {
        while (true) {
            char type = (char) in.readUnsignedByte();
            var body = in.readNBytes(in.readInt() - Integer.BYTES);
            var message = new Message(type, new String(body, StandardCharsets.ISO_8859_1));
            received.add(message.comparable());
            if (message.isOneOf(types)) {
                return type;
            }
        }
    }

    private static String framed(String body) {
        return Message.int4(body.length() + Integer.BYTES) + body;
    }

    private void write(String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
