package dev.mainstay.server.transport;

import dev.mainstay.server.gateway.GroupGateway;
import dev.mainstay.support.ThreadOwner;
import dev.mainstay.support.Threads;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// The event loop, the storage threads and the timer of a node, and the owner of all its threads.
public final class NodeThreads {

    private static final int STORAGE_QUEUE_MAX = 10_000;

    /// Each thread may hold a response of 64 MB.
    private static final int STORAGE_THREADS_MAX = 4;

    private final ThreadOwner owner = new ThreadOwner();
    private final EventLoopGroup loops;
    private final EventLoop loop;
    private final ExecutorService storage;
    private final ScheduledExecutorService timer;

    public NodeThreads() {
        loops =
                new MultiThreadIoEventLoopGroup(
                        1,
                        // Netty's thread-locals are faster on its own kind of thread.
                        new DefaultThreadFactory("event-loop", true),
                        Epoll.isAvailable()
                                ? EpollIoHandler.newFactory()
                                : NioIoHandler.newFactory());
        loop = loops.next();
        int storageThreads =
                Math.min(Runtime.getRuntime().availableProcessors(), STORAGE_THREADS_MAX);
        try (var _ = owner.bind()) {
            storage =
                    Threads.platform("storage")
                            .pool(storageThreads, new ArrayBlockingQueue<>(STORAGE_QUEUE_MAX));
            timer = Threads.platform("timer").timer();
            // The event loop's thread starts now, and so inherits the owner.
            loop.execute(() -> {});
        }
    }

    public ThreadOwner owner() {
        return owner;
    }

    EventLoopGroup loops() {
        return loops;
    }

    Class<? extends ServerChannel> serverChannel() {
        return Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    Class<? extends Channel> clientChannel() {
        return Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    /// Returns an executor that runs a task at once if called on the event loop, and queues it
    /// otherwise.
    public Executor eventLoop() {
        return run -> {
            if (loop.inEventLoop()) {
                run.run();
            } else {
                loop.execute(run);
            }
        };
    }

    public ScheduledExecutorService timer() {
        return timer;
    }

    /// Runs a task in 10 seconds on a new thread, where it may block: closing a store flushes it.
    public void later(Runnable run) {
        var _ =
                timer.schedule(
                        () -> Threads.platform("upkeep").start(run::run), 10, TimeUnit.SECONDS);
    }

    public GroupGateway.Threads forGateway() {
        return new GroupGateway.Threads(eventLoop(), storage, timer);
    }

    /// Ends all threads of the node. Call it before closing the store.
    ///
    /// @throws IllegalStateException if a thread does not end. The store must then stay open
    public void close() {
        // The event loop ends last, because an interrupted gRPC call waits for it.
        owner.join();
        if (!loops.shutdownGracefully(0, 5, TimeUnit.SECONDS)
                .awaitUninterruptibly(30, TimeUnit.SECONDS)) {
            throw new IllegalStateException("the event loop does not end");
        }
        owner.close();
    }
}
