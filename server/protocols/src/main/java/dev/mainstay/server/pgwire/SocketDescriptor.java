package dev.mainstay.server.pgwire;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.Method;
import java.net.Socket;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A socket's file descriptor on Linux, for a read whose timeout the kernel keeps (`SO_RCVTIMEO`).
/// Such a read is one system call, and the JDK's read with a timeout is three or more. A short
/// write also costs less here than through the JDK's channel.
///
/// The caller must keep the socket open during each call, since the number of a closed descriptor
/// soon belongs to another connection.
@SuppressWarnings("restricted") // calls the C library
final class SocketDescriptor {

    // Linux's numbers on x86-64 and arm64.
    private static final int SOL_SOCKET = 1;
    private static final int SO_RCVTIMEO = 20;
    private static final long FIONBIO = 0x5421;
    private static final int MSG_DONTWAIT = 0x40;
    private static final int MSG_NOSIGNAL = 0x4000;
    private static final int EINTR = 4;
    private static final int EAGAIN = 11;

    static final int BUFFER_BYTES = 8 << 10;

    /// Null on other systems, and in a JVM that lacks the export of `jvm-linux.options`.
    private static final @Nullable Method NUMBER = findNumber();

    private static final ThreadLocal<Buffers> BUFFERS =
            ThreadLocal.withInitial(() -> new Buffers(Arena.ofAuto()));

    private final int number;

    private record Buffers(MemorySegment bytes, MemorySegment errno) {

        Buffers(Arena arena) {
            this(arena.allocate(BUFFER_BYTES), arena.allocate(Linker.Option.captureStateLayout()));
        }
    }

    /// The functions, which are linked at the first use.
    private static final class Libc {

        static final MethodHandle RECV =
                link(
                        "recv",
                        FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT),
                        Linker.Option.captureCallState("errno"));
        static final MethodHandle SEND =
                link(
                        "send",
                        FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));
        static final MethodHandle IOCTL =
                link(
                        "ioctl",
                        FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS),
                        Linker.Option.firstVariadicArg(2));
        static final MethodHandle SETSOCKOPT =
                link(
                        "setsockopt",
                        FunctionDescriptor.of(
                                JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT));

        private static MethodHandle link(
                String name, FunctionDescriptor type, Linker.Option... options) {
            var linker = Linker.nativeLinker();
            return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
        }
    }

    private SocketDescriptor(int number) {
        this.number = number;
    }

    private static @Nullable Method findNumber() {
        if (!System.getProperty("os.name").equals("Linux")
                || !Set.of("amd64", "aarch64").contains(System.getProperty("os.arch"))) {
            return null;
        }
        try {
            var method = Class.forName("sun.nio.ch.SelChImpl").getMethod("getFDVal");
            return method.trySetAccessible() ? method : null;
        } catch (ReflectiveOperationException _) {
            return null;
        }
    }

    /// Returns the descriptor of a channel's socket, and sets the timeout of [#receive]. Returns
    /// null if the descriptor cannot be had.
    static @Nullable SocketDescriptor of(Socket socket, int millis) throws IOException {
        if (NUMBER == null || socket.getChannel() == null) {
            return null;
        }
        try (var arena = Arena.ofConfined()) {
            int number = (int) NUMBER.invoke(socket.getChannel());
            var time = arena.allocateFrom(JAVA_LONG, millis / 1_000, millis % 1_000 * 1_000L);
            int size = (int) time.byteSize();
            int result =
                    (int) Libc.SETSOCKOPT.invokeExact(number, SOL_SOCKET, SO_RCVTIMEO, time, size);
            return result == 0 ? new SocketDescriptor(number) : null;
        } catch (Throwable e) {
            throw new IOException("setsockopt has failed", e);
        }
    }

    void setBlocking(boolean isBlocking) throws IOException {
        int result;
        try (var arena = Arena.ofConfined()) {
            var flag = arena.allocateFrom(JAVA_INT, isBlocking ? 0 : 1);
            result = (int) Libc.IOCTL.invokeExact(number, FIONBIO, flag);
        } catch (Throwable e) {
            throw new IOException("ioctl has failed", e);
        }
        if (result != 0) {
            throw new IOException("ioctl has failed");
        }
    }

    /// Reads as [Transport#read] does. Only for platform threads.
    int receive(byte[] into, int from, int length) throws IOException {
        var buffers = BUFFERS.get();
        long wanted = Math.min(length, BUFFER_BYTES);
        long count;
        try {
            count = (long) Libc.RECV.invokeExact(buffers.errno, number, buffers.bytes, wanted, 0);
        } catch (Throwable e) {
            throw new IOException("recv has failed", e);
        }
        if (count >= 0) {
            MemorySegment.copy(buffers.bytes, JAVA_BYTE, 0, into, from, (int) count);
            return count == 0 ? -1 : (int) count;
        }
        int errno = buffers.errno.get(JAVA_INT, 0);
        if (errno != EAGAIN && errno != EINTR) {
            throw new IOException("recv has failed with errno " + errno);
        }
        return 0;
    }

    /// Sends up to [#BUFFER_BYTES] without blocking, and returns how many the kernel has taken:
    /// none after an error. Only for platform threads.
    int trySend(byte[] bytes, int from, int length) throws IOException {
        var buffer = BUFFERS.get().bytes;
        MemorySegment.copy(bytes, from, buffer, JAVA_BYTE, 0, length);
        try {
            long count =
                    (long)
                            Libc.SEND.invokeExact(
                                    number, buffer, (long) length, MSG_DONTWAIT | MSG_NOSIGNAL);
            return (int) Math.max(0, count);
        } catch (Throwable e) {
            throw new IOException("send has failed", e);
        }
    }
}
