package dev.mainstay.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.Footprint;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.IngestRows;
import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Which commands a nearly full disk refuses, and which it must still accept.
class CommandFootprintsTest {

    private static final TxnId ID = new TxnId(1, 2);
    private static final Key KEY = Keyspace.kv(new byte[] {1});
    private static final KvOp PUT = new KvOp.Put(KEY, new byte[1], 0, false, false, false);
    private static final KvOp DELETE = new KvOp.Delete(KeyRange.only(KEY), false);

    private static Command txn(List<KvOp> success, List<KvOp> failure) {
        return new Command.KvTxn(ID, 1, List.of(), success, failure);
    }

    private static KvOp nested(List<KvOp> success, List<KvOp> failure) {
        return new KvOp.Txn(List.of(), success, failure);
    }

    @Test
    void aTransactionThatMayPut_inWhateverBranchAndDepth_grows() {
        assertThat(
                        List.of(
                                txn(List.of(DELETE, PUT), List.of()),
                                txn(List.of(), List.of(PUT)),
                                txn(List.of(nested(List.of(DELETE), List.of(PUT))), List.of()),
                                txn(
                                        List.of(
                                                nested(
                                                        List.of(nested(List.of(PUT), List.of())),
                                                        List.of())),
                                        List.of())))
                .extracting(CommandFootprints::of)
                .containsOnly(Footprint.GROWS);
    }

    @Test
    void aTransactionThatOnlyDeletes_deletes() {
        assertThat(
                        List.of(
                                txn(List.of(), List.of()),
                                txn(List.of(DELETE), List.of(DELETE)),
                                txn(List.of(nested(List.of(DELETE), List.of())), List.of())))
                .extracting(CommandFootprints::of)
                .containsOnly(Footprint.DELETES);
    }

    @Test
    void aNewLeaseGrows_itsEndDeletes_andACompactionFrees() {
        assertThat(CommandFootprints.of(new Command.GrantLease(ID, 1, 7, 60)))
                .isEqualTo(Footprint.GROWS);
        assertThat(CommandFootprints.of(new Command.RevokeLease(ID, 1, 7)))
                .isEqualTo(Footprint.DELETES);
        assertThat(CommandFootprints.of(new Command.Compact(ID, 1, 5))).isEqualTo(Footprint.FREES);
    }

    /// Otherwise no table could be dropped on a full disk.
    @Test
    void ofSqlsRows_thoseOfTablesGrow_andThoseOfTheCatalogDoNot() {
        assertThat(CommandFootprints.of(commit(Keyspace.TABLE))).isEqualTo(Footprint.GROWS);
        assertThat(CommandFootprints.of(commit(Keyspace.CATALOG))).isEqualTo(Footprint.DELETES);
    }

    @Test
    void aNewNameInTheCatalogGrows_butNoneThatTakesTheirPlace() {
        var made = put(Keyspace.CATALOG, (byte) 'N', (byte) 1);
        var gone = new Command.Write.Delete(Key.copyOf(Keyspace.CATALOG, (byte) 'N', (byte) 2));
        assertThat(CommandFootprints.of(commit(made))).isEqualTo(Footprint.GROWS);
        assertThat(CommandFootprints.of(commit(made, gone))).isEqualTo(Footprint.DELETES);
    }

    /// Otherwise no large DELETE could run on a full disk while a logical slot exists.
    @Test
    void aChangeLog_countsAsADelete_howeverItTravels_butRowsBesideItGrow() {
        var piece =
                put(
                        ByteBuffer.allocate(17)
                                .put(Keyspace.TABLE)
                                .putInt(Keyspace.CHANGE_LOG_STORAGE)
                                .array());
        var row = put(Keyspace.TABLE, (byte) 0, (byte) 0, (byte) 64, (byte) 4, (byte) 1);
        assertThat(List.of(commit(piece), ingest(piece), intents(piece)))
                .extracting(CommandFootprints::of)
                .containsOnly(Footprint.DELETES);
        assertThat(List.of(commit(piece, row), ingest(row), intents(row)))
                .extracting(CommandFootprints::of)
                .containsOnly(Footprint.GROWS);
    }

    private static Command ingest(Command.Write write) {
        var rows = new IngestRows.Builder();
        rows.add(write.key().bytes(), new byte[1]);
        return new Command.Ingest(ID, 1, KEY, rows.take());
    }

    private static Command intents(Command.Write write) {
        return new Command.StageIntents(
                ID, 1, 1, 0, List.of(new Command.Intent(write.key(), write, null)));
    }

    private static Command commit(byte keyspace) {
        return commit(put(keyspace, (byte) 1));
    }

    private static Command commit(Command.Write... writes) {
        return new Command.Commit(ID, 1, 1, List.of(writes), List.of(), List.of());
    }

    private static Command.Write put(byte... key) {
        return new Command.Write.Put(Key.copyOf(key), new byte[1]);
    }
}
