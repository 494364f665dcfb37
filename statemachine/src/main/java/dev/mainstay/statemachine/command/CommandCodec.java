package dev.mainstay.statemachine.command;

import dev.mainstay.statemachine.command.Command.Commit;
import dev.mainstay.statemachine.command.Command.CommitIntents;
import dev.mainstay.statemachine.command.Command.Compact;
import dev.mainstay.statemachine.command.Command.DiscardIntents;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.ExpireLease;
import dev.mainstay.statemachine.command.Command.FoldIntents;
import dev.mainstay.statemachine.command.Command.Fork;
import dev.mainstay.statemachine.command.Command.GrantLease;
import dev.mainstay.statemachine.command.Command.Ingest;
import dev.mainstay.statemachine.command.Command.KvTxn;
import dev.mainstay.statemachine.command.Command.NodeStart;
import dev.mainstay.statemachine.command.Command.Purge;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.statemachine.command.Command.RaiseHistoryFloor;
import dev.mainstay.statemachine.command.Command.RaiseOutcomeFloor;
import dev.mainstay.statemachine.command.Command.RevokeLease;
import dev.mainstay.statemachine.command.Command.Stage;
import dev.mainstay.statemachine.command.Command.StageIntents;
import dev.mainstay.statemachine.command.Command.Unstage;
import dev.mainstay.statemachine.command.Command.VoidTxn;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.MalformedBytesException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes commands in their frozen binary form: version, kind, id, `since`, then the fields of the
/// kind.
///
/// - A command has exactly one encoding, and decoding accepts no other.
/// - An unknown kind or flag is refused, never skipped: a member that cannot apply a command must
///   stop.
public final class CommandCodec {

    private static final int FORMAT = 1;

    private static final int COMMIT = 1;
    private static final int KV_TXN = 2;
    private static final int GRANT_LEASE = 3;
    private static final int REVOKE_LEASE = 4;
    private static final int EXPIRE_LEASE = 5;
    private static final int RAISE_HISTORY_FLOOR = 6;
    private static final int COMPACT = 7;
    private static final int RAISE_OUTCOME_FLOOR = 8;
    private static final int PUT_SETTING = 9;
    private static final int VOID_TXN = 10;
    private static final int NODE_START = 11;
    private static final int STAGE = 12;
    private static final int UNSTAGE = 13;
    private static final int PURGE = 14;
    private static final int INGEST = 15;
    private static final int STAGE_INTENTS = 16;
    private static final int COMMIT_INTENTS = 17;
    private static final int FOLD_INTENTS = 18;
    private static final int DISCARD_INTENTS = 19;
    private static final int FORK = 20;

    /// Commit flag: staged parts precede the commit.
    private static final int HAS_PARTS = 1;

    /// Commit flag: a `lockTerm` follows.
    private static final int HAS_TERM = 2;

    private static final int WRITE_DELETE = 0;
    private static final int WRITE_PUT = 1;
    private static final int EXPECT_ABSENT = 0;
    private static final int EXPECT_PRESENT = 1;
    private static final int EXPECT_REVISION = 2;
    private static final int EXPECT_WRITTEN_BY = 3;

    private static final int SHORT_BYTES_MAX = 16 << 10;

    /// Where the varint `since` begins, which the flags of a commit follow.
    private static final int SINCE_OFFSET = 2 + 2 * Long.BYTES;

    private CommandCodec() {}

    /// Returns whether a command is a small transaction of a client, without decoding it. Unlike
    /// the engine's own commits, those of SQL clients hold locks.
    public static boolean isShortTransaction(ByteBuffer command) {
        if (command.remaining() > SHORT_BYTES_MAX) {
            return false;
        }
        if (!isCommit(command)) {
            return command.get(command.position() + 1) == KV_TXN;
        }
        int at = command.position() + SINCE_OFFSET;
        while (command.get(at) < 0) {
            at++;
        }
        return command.get(at + 1) == HAS_TERM;
    }

    /// Returns whether the bytes begin like a [Commit].
    public static boolean isCommit(ByteBuffer command) {
        return command.remaining() > 1 && command.get(command.position() + 1) == COMMIT;
    }

    public static byte[] encode(Command command) {
        var sink = new ByteSink(256);
        sink.int8(FORMAT).int8(kind(command));
        sink.int64(command.id().high()).int64(command.id().low()).varint(command.since());
        switch (command) {
            case Commit commit -> encode(commit, sink);
            case KvTxn(_, _, var compares, var success, var failure) ->
                    KvTxnCodec.encode(new KvOp.Txn(compares, success, failure), 0, sink);
            case GrantLease grant -> sink.varint(grant.lease()).varint(grant.ttlSeconds());
            case RevokeLease revoke -> sink.varint(revoke.lease());
            case ExpireLease expire -> sink.varint(expire.term()).varint(expire.lease());
            case RaiseHistoryFloor raise -> sink.varint(raise.revision());
            case Compact compact -> sink.varint(compact.revision());
            case RaiseOutcomeFloor raise -> sink.varint(raise.revision());
            case PutSetting(_, _, var name, var value, var expected) -> {
                sink.text(name);
                optional(value, sink);
                optional(expected, sink);
            }
            case VoidTxn _ -> {}
            case NodeStart(_, _, var member) -> sink.text(member);
            case Stage stage -> {
                sink.varint(stage.txn()).varint(stage.part());
                writes(stage.writes(), sink);
                expects(stage.expects(), sink);
            }
            case Unstage unstage -> sink.varint(unstage.txn());
            case Ingest ingest -> ingest.rows().encode(sink.blob(ingest.marker().bytes()));
            case StageIntents part ->
                    IntentCodec.encode(part.intents(), sink.varint(part.txn()).varint(part.part()));
            case CommitIntents large -> {
                encode(large.commit(), sink);
                sink.varint(large.txn());
            }
            case FoldIntents fold -> sink.varint(fold.txn()).varint(fold.keys());
            case DiscardIntents discard -> sink.varint(discard.txn());
            case Fork fork -> optional(fork.fence(), sink.varint(fork.micros()));
            case Purge purge -> {
                writes(purge.writes(), sink);
                expects(purge.expects(), sink);
                KvTxnCodec.range(purge.range(), sink);
            }
        }
        return sink.toByteArray();
    }

    /// Decodes the bytes between the buffer's position and limit, without moving either.
    ///
    /// @throws MalformedBytesException for bytes that [#encode] cannot produce
    public static Command decode(ByteBuffer bytes) {
        var source = new ByteSource(bytes);
        int format = source.int8();
        if (format != FORMAT) {
            throw source.malformedBehind(1, "unknown format of commands: " + format);
        }
        int kind = source.int8();
        var id = new TxnId(source.int64(), source.int64());
        var command = fields(kind, id, source.varint(), source);
        source.end();
        return command;
    }

    private static int kind(Command command) {
        return switch (command) {
            case Commit _ -> COMMIT;
            case KvTxn _ -> KV_TXN;
            case GrantLease _ -> GRANT_LEASE;
            case RevokeLease _ -> REVOKE_LEASE;
            case ExpireLease _ -> EXPIRE_LEASE;
            case RaiseHistoryFloor _ -> RAISE_HISTORY_FLOOR;
            case Compact _ -> COMPACT;
            case RaiseOutcomeFloor _ -> RAISE_OUTCOME_FLOOR;
            case PutSetting _ -> PUT_SETTING;
            case VoidTxn _ -> VOID_TXN;
            case NodeStart _ -> NODE_START;
            case Stage _ -> STAGE;
            case Unstage _ -> UNSTAGE;
            case StageIntents _ -> STAGE_INTENTS;
            case CommitIntents _ -> COMMIT_INTENTS;
            case FoldIntents _ -> FOLD_INTENTS;
            case DiscardIntents _ -> DISCARD_INTENTS;
            case Fork _ -> FORK;
            case Purge _ -> PURGE;
            case Ingest _ -> INGEST;
        };
    }

    private static Command fields(int kind, TxnId id, long since, ByteSource source) {
        return switch (kind) {
            case COMMIT -> commit(id, since, source);
            case KV_TXN -> {
                var txn = KvTxnCodec.decode(0, source);
                yield new KvTxn(id, since, txn.compares(), txn.success(), txn.failure());
            }
            case GRANT_LEASE -> new GrantLease(id, since, source.varint(), source.varint());
            case REVOKE_LEASE -> new RevokeLease(id, since, source.varint());
            case EXPIRE_LEASE -> new ExpireLease(id, since, source.varint(), source.varint());
            case RAISE_HISTORY_FLOOR -> new RaiseHistoryFloor(id, since, source.varint());
            case COMPACT -> new Compact(id, since, source.varint());
            case RAISE_OUTCOME_FLOOR -> new RaiseOutcomeFloor(id, since, source.varint());
            case PUT_SETTING ->
                    new PutSetting(id, since, source.text(), optional(source), optional(source));
            case VOID_TXN -> new VoidTxn(id, since);
            case NODE_START -> new NodeStart(id, since, source.text());
            case STAGE ->
                    new Stage(
                            id,
                            since,
                            source.varint(),
                            number(source),
                            writes(source),
                            expects(source));
            case UNSTAGE -> new Unstage(id, since, source.varint());
            case INGEST -> new Ingest(id, since, KvTxnCodec.key(source), IngestRows.decode(source));
            case STAGE_INTENTS ->
                    new StageIntents(
                            id, since, source.varint(), number(source), IntentCodec.decode(source));
            case COMMIT_INTENTS -> new CommitIntents(commit(id, since, source), source.varint());
            case FOLD_INTENTS -> new FoldIntents(id, since, source.varint(), number(source));
            case DISCARD_INTENTS -> new DiscardIntents(id, since, source.varint());
            case FORK -> new Fork(id, since, source.varint(), optional(source));
            case PURGE ->
                    new Purge(id, since, writes(source), expects(source), KvTxnCodec.range(source));
            default -> throw source.malformedBehind(source.offset() - 1, "unknown kind: " + kind);
        };
    }

    private static void encode(Commit commit, ByteSink sink) {
        int flags = (commit.parts() == 0 ? 0 : HAS_PARTS) | (commit.lockTerm() == 0 ? 0 : HAS_TERM);
        sink.int8(flags).varint(commit.readAt());
        if (commit.parts() > 0) {
            sink.varint(commit.parts());
        }
        if (commit.lockTerm() != 0) {
            sink.varint(commit.lockTerm());
        }
        writes(commit.writes(), sink);
        expects(commit.expects(), sink);
        sink.varint(commit.ranges().size());
        commit.ranges().forEach(range -> KvTxnCodec.range(range, sink));
    }

    private static void writes(List<Write> writes, ByteSink sink) {
        sink.varint(writes.size());
        for (var write : writes) {
            switch (write) {
                case Write.Put(var key, var value) ->
                        sink.int8(WRITE_PUT).blob(key.bytes()).blob(value);
                case Write.Delete(var key) -> sink.int8(WRITE_DELETE).blob(key.bytes());
            }
        }
    }

    private static void expects(List<Expect> expects, ByteSink sink) {
        sink.varint(expects.size());
        for (var expect : expects) {
            switch (expect) {
                case Expect.Absent(var key) -> sink.int8(EXPECT_ABSENT).blob(key.bytes());
                case Expect.Present(var key) -> sink.int8(EXPECT_PRESENT).blob(key.bytes());
                case Expect.AtRevision at ->
                        sink.int8(EXPECT_REVISION).blob(at.key().bytes()).varint(at.revision());
                case Expect.WrittenBy(var key, var id) ->
                        sink.int8(EXPECT_WRITTEN_BY)
                                .blob(key.bytes())
                                .int64(id.high())
                                .int64(id.low());
            }
        }
    }

    private static Commit commit(TxnId id, long since, ByteSource source) {
        int flags = source.int8();
        if ((flags & ~(HAS_PARTS | HAS_TERM)) != 0) {
            throw source.malformedBehind(1, "unknown flags: " + flags);
        }
        long readAt = source.varint();
        int parts = (flags & HAS_PARTS) == 0 ? 0 : number(source);
        if ((flags & HAS_PARTS) != 0 && parts == 0) {
            throw source.malformedBehind(1, "no parts");
        }
        long lockTerm = (flags & HAS_TERM) == 0 ? 0 : source.varint();
        if ((flags & HAS_TERM) != 0 && lockTerm == 0) {
            throw source.malformedBehind(1, "no term");
        }
        return new Commit(
                id,
                since,
                readAt,
                lockTerm,
                parts,
                writes(source),
                expects(source),
                ranges(source));
    }

    private static int number(ByteSource source) {
        long number = source.varint();
        if (number < 0 || number > Integer.MAX_VALUE) {
            throw source.malformedBehind(1, "no number of a part: " + number);
        }
        return (int) number;
    }

    private static List<Write> writes(ByteSource source) {
        int count = source.count(2);
        var writes = new ArrayList<Write>(count);
        for (int i = 0; i < count; i++) {
            int kind = source.int8();
            writes.add(
                    switch (kind) {
                        case WRITE_PUT -> new Write.Put(KvTxnCodec.key(source), source.blob());
                        case WRITE_DELETE -> new Write.Delete(KvTxnCodec.key(source));
                        default -> throw source.malformedBehind(1, "unknown write: " + kind);
                    });
        }
        return writes;
    }

    private static List<Expect> expects(ByteSource source) {
        int count = source.count(2);
        var expects = new ArrayList<Expect>(count);
        for (int i = 0; i < count; i++) {
            int kind = source.int8();
            expects.add(
                    switch (kind) {
                        case EXPECT_ABSENT -> new Expect.Absent(KvTxnCodec.key(source));
                        case EXPECT_PRESENT -> new Expect.Present(KvTxnCodec.key(source));
                        case EXPECT_REVISION ->
                                new Expect.AtRevision(KvTxnCodec.key(source), source.varint());
                        case EXPECT_WRITTEN_BY ->
                                new Expect.WrittenBy(
                                        KvTxnCodec.key(source),
                                        new TxnId(source.int64(), source.int64()));
                        default -> throw source.malformedBehind(1, "unknown expectation: " + kind);
                    });
        }
        return expects;
    }

    private static List<KeyRange> ranges(ByteSource source) {
        int count = source.count(2);
        var ranges = new ArrayList<KeyRange>(count);
        for (int i = 0; i < count; i++) {
            ranges.add(KvTxnCodec.range(source));
        }
        return ranges;
    }

    private static void optional(byte @Nullable [] value, ByteSink sink) {
        sink.int8(value == null ? 0 : 1);
        if (value != null) {
            sink.blob(value);
        }
    }

    private static byte @Nullable [] optional(ByteSource source) {
        return source.flag() ? source.blob() : null;
    }
}
