package dev.mainstay.server.pgwire;

import java.io.IOException;

/// The bytes of a connection, plain or encrypted. One thread may read while another writes.
interface Transport {

    /// Returns the number of bytes read, -1 at the end of the stream, or 0 after the timeout.
    ///
    /// @param millis 0 for no timeout. A wait of [TcpTransport#LINGER_MILLIS] may end early.
    int read(byte[] into, int from, int length, int millis) throws IOException;

    void write(byte[] bytes, int from, int length) throws IOException;

    /// Gives up the empty buffers for reading. The caller keeps other readers out.
    default void releaseInput() {}

    /// Gives up the buffers for writing. Any thread.
    default void releaseOutput() {}
}
