package dev.mainstay.server.warmup;

import dev.mainstay.consensus.LogHolds;
import dev.mainstay.server.cluster.DigestCheck;
import dev.mainstay.server.cluster.EventLog;
import dev.mainstay.server.cluster.LogStatistics;
import dev.mainstay.server.cluster.NodeCluster;
import dev.mainstay.server.gateway.FormatGate;
import dev.mainstay.server.gateway.GroupGateway;
import dev.mainstay.server.group.GroupStateMachine;
import dev.mainstay.server.group.StoreDirectory;
import dev.mainstay.server.peer.PeerLinks;
import dev.mainstay.server.pgwire.PgPort;
import dev.mainstay.server.sql.commit.AsyncCommitTracker;
import dev.mainstay.server.sql.commit.GatewayStore;
import dev.mainstay.server.sql.remote.LeaderLink;
import dev.mainstay.server.telemetry.MutedThreads;
import dev.mainstay.server.transport.NodeThreads;
import dev.mainstay.sql.catalog.CatalogStore;
import dev.mainstay.sql.engine.SqlEngine;
import dev.mainstay.sql.memory.SqlThreads;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.statemachine.Feature;
import dev.mainstay.statemachine.MvccStore;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.StoreSettings;
import dev.mainstay.statemachine.feed.ChangeFeed;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.storage.ByteStore;
import dev.mainstay.statemachine.storage.RocksSettings;
import dev.mainstay.support.BackgroundBudget;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// A private leader for the warm-up: a node's own classes from the wire protocol down to RocksDB,
/// with a [ScratchLog] in place of Raft. It has no file and no port, shares no data and no counter
/// with the real node, and its failures do not end the process. Belongs to one thread.
final class ScratchNode implements AutoCloseable {

    private static final long GROUP = 1;
    private static final long MIB = 1 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final RocksSettings STORE =
            new RocksSettings(16 * MIB, 8 * MIB, 64 * MIB, 64, 1, true, false);

    /// Little history is kept, because the store is in memory.
    private static final GroupGateway.Settings GATEWAY =
            new GroupGateway.Settings(
                    GROUP,
                    "",
                    Duration.ofMillis(100),
                    TIMEOUT,
                    new GroupGateway.RetentionLimits(TIMEOUT, 0, TIMEOUT, 10_000));

    /// What closes the parts, the newest first.
    private final Deque<Runnable> closers = new ArrayDeque<>();

    private final NodeThreads threads = new NodeThreads();
    private final PgPort port;

    /// @param unused a path at which there is no file, and none will be made
    /// @param failed hears of the failures on other threads that would halt a real node
    ScratchNode(Path unused, Consumer<Throwable> failed) throws IOException, InterruptedException {
        closers.push(threads.owner().bind()::close);
        closers.push(threads::close);
        try {
            threads.timer().execute(MutedThreads::muteCurrent);
            port = openSql(openGateway(unused, failed), unused);
        } catch (IOException | InterruptedException | RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    private GroupGateway openGateway(Path unused, Consumer<Throwable> failed) {
        var gateway =
                new GroupGateway(
                        GATEWAY,
                        threads.forGateway(),
                        reason -> failed.accept(new IllegalStateException(reason)));
        var feed = new ChangeFeed(MIB);
        var machine =
                new GroupStateMachine(
                        StoreDirectory.unwritten(unused),
                        new InMemory(feed, gateway),
                        gateway.awaited(),
                        threads::later,
                        new LogHolds(TIMEOUT));
        closers.push(machine::close);
        // The threads end before the store.
        closers.push(threads::close);
        var log = new ScratchLog(machine, gateway.clock(), failed);
        closers.push(log::close);
        closers.push(gateway::stop);
        var links = new PeerLinks(GROUP, ScratchNode::noPeer, threads.eventLoop(), TIMEOUT, 0);
        gateway.start(new GroupGateway.Dependencies(log, machine, feed, links, log::isDiskFull));
        gateway.listener().leadershipReady(ScratchLog.TERM);
        gateway.markProven(System.nanoTime());
        return gateway;
    }

    private record InMemory(ChangeFeed feed, GroupGateway gateway)
            implements GroupStateMachine.StoreOpener {

        @Override
        public Store open(Path directory, Runnable onClosed) {
            var bytes = ByteStore.open(directory, STORE, onClosed);
            return MvccStore.open(bytes, feed, StoreSettings.DEFAULT, gateway.leaseListener());
        }

        @Override
        public Position verify(Path image) throws IOException {
            throw new IOException("the warm-up takes no checkpoint");
        }
    }

    @SuppressWarnings("TypeParameterUnusedInFormals") // it never returns
    private static <T> T noPeer(Object peer) {
        throw new IllegalStateException("the warm-up has no peer " + peer);
    }

    private PgPort openSql(GroupGateway gateway, Path unused)
            throws IOException, InterruptedException {
        var formats = new FormatGate(gateway);
        var deadline = Deadline.in(TIMEOUT);
        while (formats.inUse() < Feature.NEWEST_FORMAT) {
            formats.advance(_ -> Feature.NEWEST_FORMAT, true, 18);
            if (!deadline.sleep(Duration.ofMillis(20))) {
                throw new IOException("the warm-up's store takes no writes");
            }
        }
        var link = new LeaderLink(GROUP, ScratchNode::noPeer, threads.eventLoop());
        var asyncCommits = new AsyncCommitTracker(gateway, unused);
        var store = new GatewayStore(gateway, formats, link, asyncCommits, TIMEOUT);
        var transactions = new TransactionManager(store, TempDirectory.SYSTEM);
        var cluster =
                new NodeCluster(
                        gateway,
                        new NodeCluster.LocalNode(
                                null, List::of, Map.of(), () -> "", _ -> List.of(), _ -> Set.of()),
                        (member, _) -> noPeer(member),
                        new EventLog(gateway, () -> -1, gateway::offer),
                        new DigestCheck(gateway, () -> {}),
                        new LogStatistics(Map::of, unused, store.times()));
        var engine = new SqlEngine(transactions, cluster);
        var sessions = new Sessions(transactions, new CatalogStore(), engine, 0, 10);
        closers.push(sessions::close);
        var unbound = PgPort.unbound(sessions, ScratchNode::startMuted);
        closers.push(unbound::close);
        return unbound;
    }

    private static void startMuted(Runnable work) {
        Runnable muted =
                () -> {
                    MutedThreads.muteCurrent();
                    BackgroundBudget.ignoreThread();
                    work.run();
                };
        SqlThreads.unstarted("warmup-sql", muted).start();
    }

    /// Returns the client's end of a new connection. The port from which it comes exists only
    /// during this call, and serves nobody else.
    Socket connect() throws IOException {
        var loopback = InetAddress.getLoopbackAddress();
        var client = new Socket();
        try (var listener = ServerSocketChannel.open().socket()) {
            listener.bind(new InetSocketAddress(loopback, 0), 1);
            client.connect(listener.getLocalSocketAddress(), (int) TIMEOUT.toMillis());
            var accepted = listener.accept();
            if (!accepted.getRemoteSocketAddress().equals(client.getLocalSocketAddress())) {
                accepted.close();
                throw new IOException("another process has connected to the warm-up");
            }
            port.adopt(accepted);
            return client;
        } catch (IOException | RuntimeException e) {
            client.close();
            throw e;
        }
    }

    @Override
    public void close() {
        threads.owner().markStopping();
        while (!closers.isEmpty()) {
            closers.pop().run();
        }
    }
}
