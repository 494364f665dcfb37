package dev.mainstay.server.archive;

import com.google.gson.Gson;
import dev.mainstay.consensus.CommittedEntry;
import dev.mainstay.consensus.EntriesGoneException;
import dev.mainstay.consensus.EntryCodec;
import dev.mainstay.consensus.EntrySource;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.ReplicatedLog;
import dev.mainstay.server.archive.ModelHistory.State;
import dev.mainstay.server.archive.folder.EpochClaim;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.server.backup.StateImage;
import dev.mainstay.server.config.ArchiveAccess;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.follow.ArchiveStandby;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Members;
import dev.mainstay.server.gateway.Outcome;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.server.gateway.WriteFence;
import dev.mainstay.server.group.ArchiveFork;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.server.site.PromotionSteps;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.apply.Fence;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.ClockJumps;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A cluster of one member without Raft and without threads: a real store, and the real tasks of
/// the archiver, which a test runs one step at a time. It records its states in a [ModelHistory].
final class SimulatedCluster implements AutoCloseable {

    private static final Member SELF =
            new Member(new MemberId("n0", 1), "n0:1", "n0:2", "n0:3", "n0:4");
    private static final Membership ALONE = new Membership(List.of(SELF), List.of());

    /// What the clusters of a test share.
    ///
    /// @param clock the real time, in microseconds
    record World(Path scratch, AtomicLong clock, NodeConfig config, ArchiveSettings settings) {

        /// Lets a millisecond pass, which is the resolution of a timeline's name.
        long tick() {
            return clock.addAndGet(1_000);
        }

        Path newDirectory() {
            return scratch.resolve("state" + tick());
        }
    }

    private final World world;
    private final long id;
    private final long database;
    private final boolean isTrial;
    private final Store store;
    private final ModelHistory history;
    private final NavigableMap<Long, CommittedEntry> log = new TreeMap<>();
    private final Gateway gateway = partial(Gateway.class, this::answer);
    private final ReplicatedLog raft = partial(ReplicatedLog.class, this::answerAsLog);
    private final ArchiveState state;
    private final MemberArchiver member;
    private LeaderArchiver leader;
    private long term;
    private long skewMicros;
    private boolean isFenced;

    /// The real time at which the clock was last read.
    private long stampedMicros;

    /// The leader lacks the entries up to this index, which another member may still have.
    private long leaderLacks = -1;

    /// What happens before the next call of a gateway's method, by the method's name.
    private final Map<String, Work> interruptions = new HashMap<>();

    interface Work {
        void run() throws IOException;
    }

    /// @param history ends with the state in `image`, or with the one that it was restored from
    SimulatedCluster(World world, long id, boolean isTrial, Path image, ModelHistory history) {
        this.world = world;
        this.id = id;
        this.isTrial = isTrial;
        this.history = history;
        store = StateImage.open(image);
        database = Epochs.of(store).databaseId(id);
        state = new ArchiveState(gateway, () -> Instant.EPOCH.plus(nowMicros(), ChronoUnit.MICROS));
        member = new MemberArchiver(gateway, raft, state, world.config);
        leader = newLeader();
        if (history.lastStep() < 0 || history.last().index() != store.position().index()) {
            record(history.lastStep() < 0 ? Map.of() : history.last().rows(), world.tick());
        }
    }

    long id() {
        return id;
    }

    long database() {
        return database;
    }

    Store store() {
        return store;
    }

    ModelHistory history() {
        return history;
    }

    ArchiveStatus status() {
        return state.status();
    }

    boolean isFenced() {
        return isFenced;
    }

    private long nowMicros() {
        stampedMicros = world.tick();
        return stampedMicros + skewMicros;
    }

    /// Sets by how much the cluster's clock is ahead of the real time. Records the jump in three
    /// empty entries, as a leader does.
    void jumpClock(long newSkewMicros) {
        long from = nowMicros();
        skewMicros = newSkewMicros;
        for (long timestamp : List.of(from, ClockJumps.UNKNOWN, stampedMicros + skewMicros)) {
            append(entry(timestamp, List.of()), List.of(history.last().rows()));
        }
    }

    boolean isSkewed() {
        return skewMicros != 0;
    }

    /// Returns a standby with this cluster's present state, and none of its log.
    SimulatedCluster newStandby() {
        var image = world.newDirectory();
        var _ = store.writeCheckpoint(image);
        return new SimulatedCluster(world, id, false, image, history.upTo(history.lastStep()));
    }

    /// Keeps entries that the state has applied already.
    void keep(List<CommittedEntry> entries) {
        entries.forEach(entry -> log.put(entry.at().index().value(), entry));
    }

    /// Applies the entries of a primary up to an index, as far as the primary still has them.
    void pull(SimulatedCluster primary, long index) {
        for (long next = store.position().index() + 1;
                next <= index && primary.log.containsKey(next);
                next++) {
            var entry = Objects.requireNonNull(primary.log.get(next));
            ArchiveStandby.apply(entry, store);
            log.put(next, entry);
            while (history.lastStep() < primary.history.stepAt(State::index, next)) {
                history.add(primary.history.get(history.lastStep() + 1));
            }
        }
    }

    void promote(EpochClaim claim) {
        var entry = PromotionSteps.entry(store, id, ALONE, claim, nowMicros());
        // A promotion is one step, although its entry has many commands.
        append(entry, List.of(history.last().rows()));
        elect();
    }

    void fence() {
        var fence = WriteFence.Value.to("west").bytes();
        var _ = write(new Command.PutSetting(newId(), revision(), Fence.SETTING, fence, null));
        isFenced = true;
    }

    /// Begins a term, whose leader knows nothing of what the last one had in memory.
    void elect() {
        term = store.position().term() + 1;
        leader.disconnect();
        leader = newLeader();
        append(new CommittedEntry(next(), ByteBuffer.allocate(0)), List.of(history.last().rows()));
    }

    private LeaderArchiver newLeader() {
        var shared = world.config.archive();
        var access =
                new ArchiveAccess(
                        shared.keyFile(),
                        isTrial,
                        shared.endpoint(),
                        shared.region(),
                        shared.isPathStyle(),
                        shared.credentialsFile(),
                        shared.role());
        return new LeaderArchiver(
                gateway, raft, (after, _) -> read(after, leaderLacks), state, access);
    }

    /// Has the leader, or every member, lose the log so far.
    void loseLog(boolean isEverywhere) {
        leaderLacks = store.position().index();
        if (isEverywhere) {
            log.clear();
        }
    }

    private List<CommittedEntry> read(LogIndex after, long lacking) throws EntriesGoneException {
        long first = after.value() + 1;
        if (first <= store.position().index() && (first <= lacking || !log.containsKey(first))) {
            throw new EntriesGoneException(first, store.position().index() + 1);
        }
        return List.copyOf(log.tailMap(first, true).values());
    }

    /// Commits up to three transactions in one log entry. A few rows take several chunks of a file.
    void commit(Random random) {

        var rows = new HashMap<>(history.last().rows());
        var commands = new ArrayList<byte[]>();
        var results = new ArrayList<Map<Integer, Long>>();
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            var writes = List.of(change(rows, random));
            var commit = new Command.Commit(newId(), revision(), 1, writes, List.of(), List.of());
            commands.add(CommandCodec.encode(commit));
            results.add(Map.copyOf(rows));
        }
        append(entry(nowMicros(), commands), results);
    }

    private Command.Write change(Map<Integer, Long> rows, Random random) {
        int row = random.nextInt(ModelHistory.ROWS);
        if (rows.containsKey(row) && random.nextInt(4) == 0) {
            rows.remove(row);
            return new Command.Write.Delete(ScriptedCluster.row(row));
        }
        var value = new byte[random.nextInt(30) == 0 ? 80_000 : random.nextInt(8, 60)];
        random.nextBytes(value);
        rows.put(row, ByteBuffer.wrap(value).getLong());
        return new Command.Write.Put(ScriptedCluster.row(row), value);
    }

    private TxnId newId() {
        return new TxnId(1, world.clock.incrementAndGet());
    }

    private long revision() {
        return store.position().revision();
    }

    private LogPosition next() {
        return new LogPosition(term, new LogIndex(store.position().index() + 1));
    }

    private CommittedEntry entry(long timestamp, List<byte[]> commands) {
        return new CommittedEntry(next(), ByteBuffer.wrap(EntryCodec.encode(timestamp, commands)));
    }

    /// @param results the rows after each of the entry's commands
    private void append(CommittedEntry entry, List<Map<Integer, Long>> results) {
        long real = entry.hasCommands() ? stampedMicros : world.tick();
        for (int i = 0; i < results.size() - 1; i++) {
            var last = history.last();
            long lsn = last.lsn() + entry.decode().commands().get(i).remaining();
            long index = entry.at().index().value();
            history.add(new State(index, lsn, real, results.get(i), null, last.timeline()));
        }
        ArchiveStandby.apply(entry, store);
        keep(List.of(entry));
        record(results.getLast(), real);
    }

    private void record(Map<Integer, Long> rows, long realMicros) {
        var at = store.position();
        try (var view = store.openReadView()) {
            history.add(
                    new State(
                            at.index(),
                            at.lsn(),
                            realMicros,
                            Map.copyOf(rows),
                            store.digest().state(),
                            ArchiveFork.currentTimeline(view)));
        }
    }

    private Outcome write(Command command) {
        var entry = entry(nowMicros(), List.of(CommandCodec.encode(command)));
        var index = entry.at().index();
        var decoded = entry.decode();
        var results =
                store.apply(
                        index.value(), term, decoded.leaderMicros(), decoded.commands(), _ -> true);
        keep(List.of(entry));
        record(history.last().rows(), stampedMicros);
        return new Outcome.Applied(term, index, results.getFirst());
    }

    void runLeader() throws IOException {
        runLeader(world.settings);
    }

    void runLeader(ArchiveSettings settings) throws IOException {
        leader.step(settings, TransferMonitor.NONE);
    }

    void runLeader(TransferMonitor monitor) throws IOException {
        leader.step(world.settings, monitor);
    }

    void runMember() throws IOException {
        member.step(world.settings, TransferMonitor.NONE);
        if (!isFenced && status().isOpen()) {
            state.publish(member.report(status().timeline()));
        }
    }

    /// Runs `work` when the pruner has next listed the base backups, and not yet their files.
    void duringPruning(Work work) {
        interruptions.put("clock", work);
    }

    /// Makes a request for a base backup, which reaches the log only when the result runs.
    Work delayRequest() {
        var request =
                new ArchiveStatus.Backup(
                        store.position().index(), SELF.id().toString(), true, "", 0);
        var json = new Gson().toJson(status().with(request));
        try (var view = store.openReadView()) {
            var put =
                    new Command.PutSetting(
                            newId(),
                            revision(),
                            ArchiveFork.STATUS,
                            json.getBytes(StandardCharsets.UTF_8),
                            view.setting(ArchiveFork.STATUS));
            return () -> {
                var _ = write(put);
            };
        }
    }

    /// Flushes as a node that stops, and returns whether that succeeded.
    boolean flush() {
        return leader.flush(world.settings, Duration.ofMinutes(1));
    }

    /// Runs `work` when the leader next waits for a majority.
    void whileAwaitingMajority(Work work) {
        interruptions.put("whenStrict", work);
    }

    /// Runs `work` when the member has last checked its request, and not yet written the manifest.
    void beforeManifest(Work work) {
        whileAwaitingMajority(
                () -> whileAwaitingMajority(() -> interruptions.put("isDiverged", work)));
    }

    /// Ends the request for a base backup, as the leader does if the member is silent.
    void withdrawRequest() throws IOException {
        var withdrawn = ArchiveStatus.Backup.NONE.withRequest(status().backup().request());
        state.update(term, status -> status.with(withdrawn));
    }

    void runVerifier() throws IOException {
        new ScheduledVerifier(gateway, state, world.config)
                .step(world.settings, TransferMonitor.NONE);
    }

    /// Answers a method by its name; returns null to leave it to the interface's default.
    private interface Answers {
        @Nullable Object to(String method, Object[] arguments);
    }

    /// Returns an object with the few methods of a wide interface that the archiver calls.
    private static <T> T partial(Class<T> type, Answers answers) {
        InvocationHandler handler =
                (proxy, method, arguments) -> {
                    var answer = answers.to(method.getName(), arguments);
                    return answer != null
                            ? answer
                            : InvocationHandler.invokeDefault(proxy, method, arguments);
                };
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private @Nullable Object answer(String method, Object[] arguments) {
        try {
            Objects.requireNonNullElse(interruptions.remove(method), () -> {}).run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return switch (method) {
            case "store" -> store;
            case "clusterId" -> id;
            case "newId" -> newId();
            case "since" -> revision();
            case "leadingTerm" -> isFenced ? 0 : term;
            case "isFenced", "isReadOnly" -> isFenced;
            case "isDiskFull" -> false;
            case "membership" -> ALONE;
            case "members" -> partial(Members.class, (_, _) -> List.of());
            case "status" -> MemberStatus.stopped(SELF.id(), next());
            case "whenStrict" -> complete(arguments[1], Readiness.READY);
            case "write" -> complete(arguments[2], write((Command) arguments[0]));
            default -> null;
        };
    }

    private @Nullable Object answerAsLog(String method, Object[] unusedArguments) {
        return switch (method) {
            case "leadingTerm" -> term;
            case "entries" -> (EntrySource) (after, _) -> read(after, -1);
            default -> null;
        };
    }

    @SuppressWarnings("unchecked") // the caller knows the method's signature
    private static Object complete(Object callback, Object result) {
        ((Consumer<Object>) callback).accept(result);
        return result;
    }

    @Override
    public void close() {
        leader.disconnect();
        store.close();
    }
}
