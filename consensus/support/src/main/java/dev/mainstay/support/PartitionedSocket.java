package dev.mainstay.support;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;

/// A socket whose requests get lost during a [NetworkPartition]. The caller notices only that no
/// response comes. A refusal would be the wrong fault: nodes take it for the end of a process.
final class PartitionedSocket extends Socket {

    private final NetworkPartition partition;

    /// Written by the thread that sends.
    private volatile boolean hasLostBytes;

    PartitionedSocket(NetworkPartition partition) {
        this.partition = partition;
    }

    @Override
    public void connect(SocketAddress address, int timeoutMillis) throws IOException {
        int port = ((InetSocketAddress) address).getPort();
        var deadline = Deadline.in(Duration.ofMillis(timeoutMillis));
        if (!deadline.awaitUninterruptibly(
                NetworkPartition.DELAY, () -> isClosed() || !partition.blocks(port))) {
            throw new SocketTimeoutException("Connect timed out");
        }
        super.connect(address, timeoutMillis);
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        return new FilterOutputStream(super.getOutputStream()) {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                if (!isClosed() && partition.blocks(getPort())) {
                    hasLostBytes = true;
                } else if (hasLostBytes) {
                    throw new SocketException("Connection reset");
                } else {
                    out.write(bytes, offset, length);
                }
            }
        };
    }
}
