package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Stage;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.mvcc.IntentRows;
import dev.mainstay.statemachine.mvcc.StageRows;
import dev.mainstay.statemachine.storage.ByteBatch;
import dev.mainstay.statemachine.storage.ByteReader;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Stores the parts of large transactions until their commit. A commit is proposed only after its
/// parts were applied, so the parts are always in earlier entries. Apply thread only.
final class StagedParts {

    private static final int DELETIONS_MAX = 20;

    private final ByteReader rows;

    /// The outcome floor at the last search for abandoned parts.
    private long searchedBelow;

    StagedParts(ByteReader rows) {
        this.rows = rows;
    }

    static void add(Stage stage, ByteBatch batch) {
        var row = StageRows.part(stage.txn(), stage.part());
        batch.put(ColumnFamily.STAGE, row, CommandCodec.encode(stage));
    }

    static void forget(long txn, ByteBatch batch) {
        batch.deleteRange(ColumnFamily.STAGE, StageRows.first(txn), StageRows.end(txn));
    }

    /// Deletes parts below the outcome floor, whose commit would be refused because it has the same
    /// `since`. Parts are large, so each rise of the floor deletes only a few. The search stops at
    /// the first newer part; a later search finds the rest.
    void forgetOld(long outcomeFloor, ByteBatch batch) {
        if (outcomeFloor <= searchedBelow) {
            return;
        }
        searchedBelow = outcomeFloor;
        try (var parts =
                rows.scan(ColumnFamily.STAGE, StageRows.first(0), IntentRows.start(), false)) {
            for (int count = 0; count < DELETIONS_MAX && parts.next(); count++) {
                if (CommandCodec.decode(ByteBuffer.wrap(parts.value())).since() >= outcomeFloor) {
                    return;
                }
                batch.delete(ColumnFamily.STAGE, parts.key());
            }
        }
    }

    /// The writes and expectations of all parts, followed by those of the commit itself.
    ///
    /// @param bytes the size of the parts, without the commit
    record Assembled(List<Write> writes, List<Expect> expects, long bytes) {}

    @Nullable Assembled read(
            long txn, int parts, List<Write> lastWrites, List<Expect> lastExpects) {
        var writes = new ArrayList<Write>();
        var expects = new ArrayList<Expect>();
        long bytes = 0;
        for (int part = 0; part < parts; part++) {
            var row = rows.get(ColumnFamily.STAGE, StageRows.part(txn, part));
            if (row == null
                    || !(CommandCodec.decode(ByteBuffer.wrap(row)) instanceof Stage stage)) {
                return null;
            }
            bytes += row.length;
            writes.addAll(stage.writes());
            expects.addAll(stage.expects());
        }
        writes.addAll(lastWrites);
        expects.addAll(lastExpects);
        return new Assembled(writes, expects, bytes);
    }
}
