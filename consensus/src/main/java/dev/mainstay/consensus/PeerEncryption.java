package dev.mainstay.consensus;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;

/// What members wrap their connections in. Any thread; both ways may block for a handshake, which
/// whoever closes the socket ends.
public interface PeerEncryption {

    /// What is read and written instead of the socket's own bytes.
    record Line(InputStream in, OutputStream out) {

        public static Line plain(Socket socket) throws IOException {
            return new Line(socket.getInputStream(), socket.getOutputStream());
        }
    }

    /// Everybody may listen, and call.
    PeerEncryption NONE =
            new PeerEncryption() {

                @Override
                public Line toCalled(Socket connected, MemberId member, String host)
                        throws IOException {
                    return Line.plain(connected);
                }

                @Override
                public Line toCaller(Socket accepted) throws IOException {
                    return Line.plain(accepted);
                }
            };

    /// @param host by which `member` was called, and which it must prove to be
    Line toCalled(Socket connected, MemberId member, String host) throws IOException;

    /// @throws IOException whoever calls is no member, or does not speak as members do
    Line toCaller(Socket accepted) throws IOException;
}
