package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Stage;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.mvcc.StageRows;
import dev.mainstay.statemachine.storage.ByteBatch;
import dev.mainstay.statemachine.storage.ByteReader;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parts of large transactions, kept until their commit. Whoever proposes a commit has seen its
/// parts applied, so that they lie in earlier entries. Apply thread.
final class StagedParts {

    private static final int PIECE = 20;

    private final ByteReader rows;

    /// The outcome floor when old parts were looked for last.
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

    /// A commit is as old as its parts, and refused below the floor: then they are of no use. A few
    /// each time that the floor has risen, since they are large. The first that is not old ends the
    /// search: others behind it are found later.
    void forgetOld(long outcomeFloor, ByteBatch batch) {
        if (outcomeFloor <= searchedBelow) {
            return;
        }
        searchedBelow = outcomeFloor;
        try (var parts = rows.scan(ColumnFamily.STAGE, StageRows.first(0), null, false)) {
            for (int count = 0; count < PIECE && parts.next(); count++) {
                if (CommandCodec.decode(ByteBuffer.wrap(parts.value())).since() >= outcomeFloor) {
                    return;
                }
                batch.delete(ColumnFamily.STAGE, parts.key());
            }
        }
    }

    /// What the parts say together, followed by the commit's own; null if one is missing.
    ///
    /// @param bytes of the parts alone
    record Whole(List<Write> writes, List<Expect> expects, long bytes) {}

    @Nullable Whole read(long txn, int parts, List<Write> lastWrites, List<Expect> lastExpects) {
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
        return new Whole(writes, expects, bytes);
    }
}
