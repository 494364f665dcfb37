package dev.mainstay.server.transport;

import dev.mainstay.server.gateway.GroupGateway;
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
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The event loop, the storage threads, the timer and the upkeep threads of a node.
public final class NodeThreads {

    private static final Logger LOG = LoggerFactory.getLogger(NodeThreads.class);
    private static final int STORAGE_QUEUE_MAX = 10_000;
    private static final int READS_SECONDS_MAX = 5;

    /// Each thread may hold a response of 64 MB.
    private static final int STORAGE_THREADS_MAX = 4;

    private final EventLoopGroup loops;
    private final EventLoop loop;
    private final ExecutorService storage;
    private final ScheduledThreadPoolExecutor timer;
    private volatile boolean isStopping; // volatile: written by the stopping thread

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
        storage =
                new ThreadPoolExecutor(
                        storageThreads,
                        storageThreads,
                        0,
                        TimeUnit.SECONDS,
                        new ArrayBlockingQueue<>(STORAGE_QUEUE_MAX),
                        named("storage"));
        timer = new ScheduledThreadPoolExecutor(1, named("timer"));
        timer.setRemoveOnCancelPolicy(true);
        // A stopped timer drops new tasks as it drops queued ones. A caller cannot avoid that case,
        // because the node may stop right after the caller has checked that it runs.
        timer.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        timer.setContinueExistingPeriodicTasksAfterShutdownPolicy(false);
    }

    private static ThreadFactory named(String name) {
        return Thread.ofPlatform().daemon().name(name + "-", 0).factory();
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
    /// Does nothing if the node is stopping.
    public void later(Runnable run) {
        if (!isStopping) {
            var _ = timer.schedule(() -> upkeep(run), 10, TimeUnit.SECONDS);
        }
    }

    private void upkeep(Runnable run) {
        Thread.ofPlatform()
                .daemon()
                .name("upkeep")
                .start(() -> {
                    try {
                        run.run();
                    } catch (RuntimeException e) {
                        if (!isStopping) {
                            throw e;
                        }
                        LOG.debug("what it needed was closed already", e);
                    }
                });
    }

    /// Marks the node as stopping. Upkeep tasks may fail from now on, because their resources are
    /// closed.
    public void markStopping() {
        isStopping = true;
    }

    public boolean isStopping() {
        return isStopping;
    }

    /// Drops the queued reads and waits for the running ones. Call it before closing the store.
    public void closeStorage() {
        storage.shutdownNow();
        try {
            if (!storage.awaitTermination(READS_SECONDS_MAX, TimeUnit.SECONDS)) {
                LOG.warn("reads are still under way");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    public GroupGateway.Threads forGateway() {
        return new GroupGateway.Threads(eventLoop(), storage, timer);
    }

    public void close() {
        timer.shutdownNow();
        // An interrupted job may still be starting a call. A loop that has ended would throw at
        // that job, and so end a process that only changes its role.
        var _ = loops.shutdownGracefully(2, 5, TimeUnit.SECONDS);
    }
}
