package dev.mainstay.sql.service;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.service.BackendSignals.Signal;
import dev.mainstay.sql.service.MemberRequest.JobStates;
import dev.mainstay.sql.service.MemberRequest.LoadedKeys;
import dev.mainstay.sql.service.MemberRequest.LogProgress;
import dev.mainstay.sql.service.MemberRequest.ScanRange;
import dev.mainstay.sql.service.MemberRequest.SessionReport;
import dev.mainstay.sql.service.MemberRequest.SignalSession;
import dev.mainstay.sql.service.MemberRequest.StopSubscription;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The bytes of the requests between members, which nodes of earlier releases send and expect.
class MemberRequestTest {

    private static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }

    private static void assertWire(MemberRequest request, String text) {
        assertThat(request.encode()).isEqualTo(bytes(text));
        assertThat(MemberRequest.decode(bytes(text))).isEqualTo(request);
    }

    @Test
    void everyRequest_keepsItsBytes() {
        assertWire(SessionReport.ACTIVITY, "pg_stat_activity");
        assertWire(SessionReport.LOCKS, "pg_locks");
        assertWire(SessionReport.STATEMENTS, "pg_stat_statements");
        assertWire(SessionReport.SUBSCRIPTIONS, "pg_stat_subscription");
        assertWire(SessionReport.LOAD_HISTORY, "load_history");
        assertWire(SessionReport.RUNNING_COMMANDS, "ha.progress");
        assertWire(SessionReport.ACTIVE_SLOTS, "active slots");
        assertWire(SessionReport.OPEN_SNAPSHOTS, "open snapshots");
        assertWire(SessionReport.OPEN_SNAPSHOTS_BEFORE_SWAP, "open snapshots before a swap");
        assertWire(new SignalSession(Signal.CANCEL, 7), "CANCEL 7");
        assertWire(new SignalSession(Signal.TERMINATE, 2147483647), "TERMINATE 2147483647");
        assertWire(new StopSubscription(-5), "stop subscription -5");
        assertWire(new LoadedKeys(true, Map.of(1, -2)), "add-loaded-keys 1 -2");
        assertWire(new LoadedKeys(false, Map.of()), "withdraw-loaded-keys");
        assertWire(new MemberRequest.LoadSamples(false, 0), "load 0");
        assertWire(new MemberRequest.LoadSamples(true, 7), "load by minute 7");
        assertWire(new MemberRequest.IndexScans(5), "index scans 5");
        assertWire(
                new MemberRequest.StatementDetails(
                        MemberRequest.StatementDetails.Kind.PLANS, -5, Long.MIN_VALUE, 7),
                "statement_plans -5 -9223372036854775808 7");
        assertWire(new JobStates(), "jobs");
        assertWire(new MemberRequest.LeaderSightings(), "leaders");
        assertWire(new LogProgress(), "progress");
    }

    @Test
    void loadedKeys_comeInPairs() {
        assertThat(MemberRequest.decode(bytes("add-loaded-keys 3 4 1 2")))
                .isEqualTo(new LoadedKeys(true, Map.of(1, 2, 3, 4)));
    }

    @Test
    void aScanRange_carriesAnyBytes() {
        var payload = bytes("build/\0\377 1");
        var wire = bytes("scan-range/build/\0\377 1");

        assertThat(new ScanRange(payload).encode()).isEqualTo(wire);
        assertThat(MemberRequest.decode(wire))
                .isInstanceOfSatisfying(
                        ScanRange.class, range -> assertThat(range.payload()).isEqualTo(payload));
    }

    @Test
    void anUnknownOrMalformedRequest_isNotDecoded() {
        for (var text : List.of("", "later 1", "jobs 1", "CANCEL", "CANCEL 1x", "CANCEL 1 2")) {
            assertThat(MemberRequest.decode(bytes(text))).as(text).isNull();
        }
    }
}
