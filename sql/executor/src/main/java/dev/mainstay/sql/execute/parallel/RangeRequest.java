package dev.mainstay.sql.execute.parallel;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.store.PortableRows;
import dev.mainstay.sql.memory.Containment;
import dev.mainstay.sql.plan.tree.Fragment;
import dev.mainstay.sql.service.ScanHelpers;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The messages by which another node computes one range. A request has everything that the rows
/// depend on, so the other node needs no session: privileges were checked by the asking node, and
/// the policies of row level security are filters in the plan. [RangeServer] reads it.
final class RangeRequest {

    /// Requests and answers pass the event loop, which larger messages would hold up.
    static final int BYTES_MAX = 2 << 20;

    private RangeRequest() {}

    /// Returns the part of a request that all ranges share, or null if the fragment cannot be sent.
    static byte @Nullable [] encode(Fragment fragment, Execution execution) {
        var tuples = new PlanTuples(execution.catalog());
        byte[] plan;
        try {
            plan =
                    PortableRows.encode(
                            new @Nullable Object[] {
                                tuples.encode(fragment.top(), execution::argument),
                                tuples.encode(execution.formats(), execution::argument)
                            });
        } catch (PlanTuples.NotPortableException _) {
            return null;
        }
        if (plan == null || plan.length > BYTES_MAX) {
            return null;
        }
        var transaction = execution.transaction();
        return new ByteSink(plan.length)
                .int32(transaction.databaseOid())
                .int64(transaction.snapshots().view().position().revision())
                .int64(execution.catalog().epoch())
                .int64(execution.env().statementMicros())
                .int64(execution.memory().work())
                .int32(execution.parameterCount())
                .blob(plan)
                .toByteArray();
    }

    /// Returns the rows that a member computes for one range, or null if it gives none.
    ///
    /// @param scan the position among the fragment's divided scans
    static @Nullable List<@Nullable Object[]> send(
            ScanHelpers helpers, String member, byte[] shared, int scan, KeyRange keys) {
        var request =
                new ByteSink(shared.length)
                        .raw(shared)
                        .int32(scan)
                        .blob(keys.from().bytes())
                        .blob(Objects.requireNonNull(keys.to()).bytes());
        try {
            var answer = helpers.scanRange(member, request.toByteArray());
            return answer == null ? null : Containment.call(() -> decodeRows(answer));
        } catch (SqlException _) {
            return null;
        }
    }

    /// Returns the answer, or null if the rows cannot be sent.
    static byte @Nullable [] encodeRows(List<@Nullable Object[]> rows) {
        var answer = PortableRows.encode(rows.toArray());
        return answer == null || answer.length > BYTES_MAX ? null : answer;
    }

    private static List<@Nullable Object[]> decodeRows(byte[] answer) {
        var rows = new ArrayList<@Nullable Object[]>();
        for (var row : PortableRows.decode(answer)) {
            rows.add((Object[]) Objects.requireNonNull(row));
        }
        return rows;
    }
}
