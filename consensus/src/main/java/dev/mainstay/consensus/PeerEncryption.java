package dev.mainstay.consensus;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;

/// Secures the connections between members. Thread-safe. Both methods may block for a handshake;
/// closing the socket aborts it.
public interface PeerEncryption {

    /// The streams to use instead of the socket's own.
    record Streams(InputStream in, OutputStream out) {

        public static Streams plain(Socket socket) throws IOException {
            return new Streams(socket.getInputStream(), socket.getOutputStream());
        }
    }

    /// No encryption and no authentication.
    PeerEncryption NONE =
            new PeerEncryption() {

                @Override
                public Streams secureOutgoing(Socket connected, MemberId member, String host)
                        throws IOException {
                    return Streams.plain(connected);
                }

                @Override
                public Streams secureIncoming(Socket accepted) throws IOException {
                    return Streams.plain(accepted);
                }
            };

    /// Secures an outgoing connection. The peer must prove that it is `member` at `host`.
    Streams secureOutgoing(Socket connected, MemberId member, String host) throws IOException;

    /// Secures an incoming connection.
    ///
    /// @throws IOException if the peer is not a member, or does not speak the members' protocol
    Streams secureIncoming(Socket accepted) throws IOException;
}
