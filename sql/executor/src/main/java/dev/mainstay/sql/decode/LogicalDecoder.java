package dev.mainstay.sql.decode;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.change.ChangeLogSwitch;
import dev.mainstay.sql.change.HistoryReader;
import dev.mainstay.sql.change.SlotStore;
import dev.mainstay.sql.change.StoredSlot;
import dev.mainstay.sql.decode.net.NetChangeDecoder;
import dev.mainstay.sql.decode.plugin.DecodedCatalogs;
import dev.mainstay.sql.decode.plugin.MessageQueue;
import dev.mainstay.sql.decode.plugin.OutputPlugin;
import dev.mainstay.sql.decode.plugin.PgOutput;
import dev.mainstay.sql.decode.plugin.PluginOption;
import dev.mainstay.sql.decode.plugin.TestDecoding;
import dev.mainstay.sql.decode.plugin.TransactionDecoder;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.txn.ChangeLogKeys;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.type.Encoding;
import dev.mainstay.statemachine.mvcc.ChangeRows.ChangeSet;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.tuning.Thresholds;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads the transactions after a logical slot's position, and returns them as the messages of the
/// slot's output plugin. Only what this node has applied is read, so all of it is on the disks of a
/// majority. Belongs to the session's thread, which holds the slot's lock.
public final class LogicalDecoder implements AutoCloseable {

    private static final Set<String> PLUGINS = Set.of("pgoutput", "test_decoding");

    /// What is collected for a transaction spills beyond this size, even if
    /// `logical_decoding_work_mem` is higher.
    private static final long HEAP_BYTES_MAX = Thresholds.of(16 << 20, 600);

    /// A batch begins no further transaction after this time. Between batches the sender passes the
    /// messages on, and notices a client that has gone.
    private static final Duration BATCH_TIME = Duration.ofMillis(50);

    private final Source source;
    private final StoredSlot slot;
    private final OutputPlugin plugin;
    private final HistoryReader history;
    private final DecodedCatalogs catalogs;
    private final long heapLimit;
    private final Key logKey;

    /// See [ChangeLogSwitch#completeSince].
    private long loggedSince;

    private @Nullable TransactionDecoder open;

    /// Why [#read] has failed, or null.
    private @Nullable String failure;

    private long lastWriteLsn;
    private long messageCount;
    private boolean isAtEnd;

    /// What a decoder needs of its session and node.
    ///
    /// @param newestCatalog returns the newest committed catalog of the session's database
    /// @param lost returns the error for a slot whose history is gone
    public record Source(
            TransactionManager transactions,
            Env env,
            Supplier<CatalogView> newestCatalog,
            Supplier<SqlException> lost) {}

    /// @param after the LSN after which to begin, if it is beyond the slot's position
    public LogicalDecoder(Source source, StoredSlot slot, long after, List<PluginOption> options) {
        this.source = source;
        this.slot = slot;
        logKey = ChangeLogKeys.head(slot.definition().database());
        var env = source.env;

        long kilobytes =
                Long.parseLong(
                        Objects.requireNonNull(
                                env.session().backend().rawSetting("logical_decoding_work_mem")));
        heapLimit = Math.min(HEAP_BYTES_MAX, kilobytes << 10);
        history =
                new HistoryReader(Long.compareUnsigned(after, slot.lsn()) > 0 ? after : slot.lsn());
        boolean isPgOutput = "pgoutput".equals(slot.definition().plugin());
        // As in PostgreSQL, test_decoding writes the encoding of the database.
        var encoding = isPgOutput ? env.formats().encoding() : Encoding.UTF8;
        var queue = new MessageQueue(encoding::encode);
        plugin =
                isPgOutput
                        ? new PgOutput(queue, env.engine().tableRules(), options)
                        : new TestDecoding(queue, env.formats(), options);
        catalogs =
                new DecodedCatalogs(
                        slot.definition().database(), env, source.newestCatalog, plugin);
    }

    /// Throws PostgreSQL's error unless an output plugin has this name.
    public static void checkPlugin(String name) {
        if (!PLUGINS.contains(name)) {
            throw new SqlException(
                            SqlState.UNDEFINED_FILE,
                            "could not access file \"" + name + "\": No such file or directory")
                    .withHint("The output plugins are pgoutput and test_decoding.");
        }
    }

    public boolean isBinary() {
        return plugin.isBinary();
    }

    /// Returns the LSN up to which all transactions have been returned.
    public long lsn() {
        return history.lsn();
    }

    /// Returns the LSN of the last transaction read that changed something other than slots.
    long lastWriteLsn() {
        return lastWriteLsn;
    }

    /// Returns whether the last batch has reached the end of the log, or one of its limits.
    public boolean isAtEnd() {
        return isAtEnd;
    }

    /// Reads one batch, which may end within a transaction.
    ///
    /// @param uptoLsn no transaction that ends after this LSN is read
    /// @param uptoMessages no transaction is begun after this many messages in all
    public List<MessageQueue.Message> read(long uptoLsn, long uptoMessages) {
        isAtEnd = false;
        try (var view = source.transactions.store().open()) {
            if (!StoredSlot.find(view, slot.name()).isKept(view)) {
                throw source.lost.get();
            }
            loggedSince = ChangeLogSwitch.completeSince(view, catalogs.database);
            long began = lsn();
            var deadline = Deadline.in(BATCH_TIME);
            boolean hasAll =
                    history.read(
                            view,
                            first -> {
                                long count = messageCount + plugin.queue().size();
                                isAtEnd =
                                        first.lsn() > uptoLsn
                                                || (count > 0 && count >= uptoMessages);
                                boolean isLate = lsn() > began && deadline.hasPassed();
                                return isAtEnd || isLate ? null : begin(view, first);
                            });
            isAtEnd |= hasAll;
        } catch (SqlException e) {
            if (e.state() == SqlState.SNAPSHOT_TOO_OLD) {
                new SlotStore(source.transactions).giveUp(slot.name());
                throw source.lost.get();
            }
            // The class 57 has the errors that end a statement or a session from outside.
            failure = e.state().code().startsWith("57") ? null : e.getMessage();
            throw e;
        } catch (RuntimeException e) {
            failure = "internal error: " + e.getClass().getSimpleName();
            throw e;
        }
        messageCount += plugin.queue().size();
        return plugin.queue().drain();
    }

    private TransactionDecoder begin(ReadView view, ChangeSet first) {
        if (!StoredSlot.changesOnlySlots(first)) {
            lastWriteLsn = first.lsn();
        }
        long revision = first.revision();
        boolean isLogged =
                revision > loggedSince || view.history().written(logKey, revision) != null;
        if (plugin.isLocalOnly()) {
            checkOriginsKnown(isLogged);
        }
        open =
                isLogged
                        ? new ChangeLogDecoder(catalogs, plugin, first, heapLimit)
                        : new NetChangeDecoder(catalogs, plugin, first, heapLimit);
        return open;
    }

    /// Throws if a subscription may have applied a transaction that names no origin.
    private void checkOriginsKnown(boolean isLogged) {
        if (!isLogged
                && Subscription.all(source.newestCatalog.get()).stream()
                        .anyMatch(one -> one.database() == catalogs.database)) {
            throw SqlErrors.notSupported(
                    "replication slot \"%s\" has changes from before the upgrade, whose origin is unknown"
                            .formatted(slot.name()));
        }
    }

    @Override
    public void close() {
        if (open != null) {
            open.close();
        }
        if (failure != null) {
            new SlotStore(source.transactions).noteFailure(slot.name(), failure);
        }
    }
}
