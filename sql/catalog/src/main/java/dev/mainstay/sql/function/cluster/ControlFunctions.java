package dev.mainstay.sql.function.cluster;

import static dev.mainstay.sql.function.cluster.MemberFunctions.cluster;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.time.Timestamps;
import dev.mainstay.statemachine.mvcc.Forks;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The `pg_control_*` functions and their relatives. Fields without a meaning in Mainstay are null,
/// and a timeline is a Raft term.
public final class ControlFunctions {

    /// There is no WAL archive, so its list of files is empty.
    private static final List<@Nullable Object> NOTHING = List.of();

    private static final long SEGMENT = 16 << 20;

    /// The `relfrozenxid` of all tables, which never ages because nothing needs freezing. Smaller
    /// ids are PostgreSQL's special ids for frozen transactions.
    private static final long FIRST_NORMAL = 3;

    private static final int DEFAULT_TABLESPACE = 1663;
    private static final int GLOBAL_TABLESPACE = 1664;
    private static final int CONTROL_VERSION = 1300;
    private static final int CATALOG_VERSION = 202_209_061;

    private ControlFunctions() {}

    public static void register(Builtins builtins) {
        builtins.zero("pg_control_checkpoint", ControlFunctions::checkpoint)
                .zero("pg_control_system", ControlFunctions::system)
                .zero("pg_control_recovery", ControlFunctions::recovery)
                .rows("pg_ls_waldir", (call, _) -> logFiles(call))
                .rows("pg_ls_tmpdir_noargs", (call, _) -> tempFiles(call, DEFAULT_TABLESPACE))
                .rows("pg_ls_tmpdir_1arg", (call, a) -> tempFiles(call, (long) value(a[0])))
                .rows("pg_ls_archive_statusdir", (_, _) -> NOTHING.iterator())
                .one("xid_age", (call, id) -> age(call, (long) value(id)))
                .one("mxid_age", (_, _) -> 0)
                .one("pg_walfile_name", (call, lsn) -> fileName(call, lsn))
                .one(
                        "pg_walfile_name_offset",
                        (call, lsn) ->
                                new Row()
                                        .add(Oids.TEXT, fileName(call, lsn))
                                        .add(Oids.INT4, (int) ((long) value(lsn) % SEGMENT))
                                        .end());
    }

    /// Returns the commits since a row's `xmin`, which is the revision that wrote the row.
    private static int age(CallSite call, long id) {
        if (id <= FIRST_NORMAL) {
            return id < FIRST_NORMAL ? Integer.MAX_VALUE : 0;
        }
        var view = call.env().session().current().transaction().snapshots().view();
        long next = view.position().revision() + 1;
        var forks = Forks.of(view);
        var written = forks.withLowerBits((int) id, next);
        return written.isEmpty()
                ? (int) (next - id)
                : Math.clamp(
                        forks.count(next) - forks.count(written.getAsLong()), 0, Integer.MAX_VALUE);
    }

    private static Iterator<@Nullable Object> logFiles(CallSite call) {
        var rows = new ArrayList<@Nullable Object>();
        for (var file : cluster(call).logFiles()) {
            rows.add(fileRow(file.name(), file.size(), file.micros()));
        }
        return rows.iterator();
    }

    /// Lists the node's open temporary files. As in PostgreSQL, both tablespaces share them.
    private static Iterator<@Nullable Object> tempFiles(CallSite call, long tablespace) {
        if (tablespace != DEFAULT_TABLESPACE && tablespace != GLOBAL_TABLESPACE) {
            throw new SqlException(
                    SqlState.UNDEFINED_OBJECT,
                    "tablespace with OID " + tablespace + " does not exist");
        }
        var rows = new ArrayList<@Nullable Object>();
        for (var file : call.env().session().current().transaction().tempDirectory().list()) {
            long seconds = file.writtenMillis() / 1_000;
            rows.add(
                    fileRow(
                            file.name(),
                            file.size(),
                            Timestamps.UNIX_EPOCH + seconds * Timestamps.SECOND));
        }
        return rows.iterator();
    }

    private static PgRecord fileRow(String name, long size, long micros) {
        return new Row()
                .add(Oids.TEXT, name)
                .add(Oids.INT8, size)
                .add(Oids.TIMESTAMPTZ, micros)
                .end();
    }

    /// A row that is filled from left to right.
    private static final class Row {

        private final ArrayList<PgType> types = new ArrayList<>();
        private final ArrayList<@Nullable Object> fields = new ArrayList<>();

        private Row add(int type, @Nullable Object value) {
            types.add(Types.get(type));
            fields.add(value);
            return this;
        }

        private PgRecord end() {
            return new PgRecord(Oids.RECORD, types, fields.toArray());
        }
    }

    private static Object value(@Nullable Object argument) {
        return argument == null ? 0L : argument;
    }

    /// Every applied transaction counts as a checkpoint, because the stored state is consistent
    /// after each.
    private static Object checkpoint(CallSite call) {
        var now = cluster(call).position();
        int term = (int) now.term();
        var row =
                new Row()
                        .add(Oids.PG_LSN, now.lsn())
                        .add(Oids.PG_LSN, now.lsn())
                        .add(Oids.TEXT, file(now.lsn(), term))
                        .add(Oids.INT4, term)
                        .add(Oids.INT4, term)
                        .add(Oids.BOOL, null)
                        .add(Oids.TEXT, null)
                        .add(Oids.OID, null);
        for (int type :
                new int[] {
                    Oids.XID, Oids.XID, Oids.XID, Oids.OID, Oids.XID, Oids.XID, Oids.OID, Oids.XID,
                    Oids.XID
                }) {
            row.add(type, null);
        }
        return row.add(Oids.TIMESTAMPTZ, now.micros()).end();
    }

    private static Object system(CallSite call) {
        return new Row()
                .add(Oids.INT4, CONTROL_VERSION)
                .add(Oids.INT4, CATALOG_VERSION)
                .add(Oids.INT8, cluster(call).id())
                .add(Oids.TIMESTAMPTZ, cluster(call).position().micros())
                .end();
    }

    private static Object recovery(CallSite call) {
        boolean isStandby = call.env().session().backend().isInRecovery();
        var now = cluster(call).position();
        return new Row()
                .add(Oids.PG_LSN, isStandby ? now.lsn() : 0L)
                .add(Oids.INT4, isStandby ? (int) now.term() : 0)
                .add(Oids.PG_LSN, 0L)
                .add(Oids.PG_LSN, 0L)
                .add(Oids.BOOL, false)
                .end();
    }

    /// Returns the name of the WAL file in which PostgreSQL would have this LSN, for tools that
    /// measure positions in files.
    private static String fileName(CallSite call, @Nullable Object lsn) {
        if (call.env().session().backend().isStandby()) {
            throw RecoveryFunctions.inProgress("pg_walfile_name()");
        }
        return file((long) value(lsn), (int) cluster(call).position().term());
    }

    private static String file(long lsn, int term) {
        long segment = Math.max(0, lsn - 1) / SEGMENT;
        return "%08X%08X%08X".formatted(term, segment >>> 8, segment & 0xFF);
    }
}
