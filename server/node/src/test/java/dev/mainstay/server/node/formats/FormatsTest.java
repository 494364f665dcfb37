package dev.mainstay.server.node.formats;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.KVGrpc;
import dev.mainstay.client.proto.KeyValue;
import dev.mainstay.client.proto.LeaseGrpc;
import dev.mainstay.client.proto.LeaseLeasesRequest;
import dev.mainstay.client.proto.LeaseStatus;
import dev.mainstay.client.proto.LeaseTimeToLiveRequest;
import dev.mainstay.client.proto.RangeRequest;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Opens a data directory of format 1 with today's node. Its last entries, from revision 26 on, are
/// only in the log, because the node that wrote it was killed.
class FormatsTest {

    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
    private static final long LEASE = 77;
    private static final long LATE_LEASE = 79;
    private static final long TTL = 8_000_000_000L;

    @TempDir private static Path directory;

    private static OldData data;
    private static ManagedChannel channel;

    @BeforeAll
    static void open() throws Exception {
        data = new OldData("1", directory);
        channel =
                NettyChannelBuilder.forAddress("127.0.0.1", data.grpcPort()).usePlaintext().build();
    }

    @AfterAll
    static void close() {
        channel.shutdownNow();
        data.close();
    }

    private static List<KeyValue> read(long revision) {
        var range = RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setRevision(revision);
        return KVGrpc.newBlockingStub(channel).range(range.build()).getKvsList();
    }

    private static KeyValue row(String key, String value, long created, long modified, long puts) {
        return row(ByteString.copyFromUtf8(key), value, created, modified, puts).build();
    }

    private static KeyValue.Builder row(
            ByteString key, String value, long created, long modified, long puts) {
        return KeyValue.newBuilder()
                .setKey(key)
                .setValue(ByteString.copyFromUtf8(value))
                .setCreateRevision(created)
                .setModRevision(modified)
                .setVersion(puts);
    }

    private static KeyValue leased(String key, String value, long revision, long lease) {
        return row(key, value, revision, revision, 1).toBuilder().setLease(lease).build();
    }

    private static ByteString bytes(int... bytes) {
        var copy = new byte[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            copy[i] = (byte) bytes[i];
        }
        return ByteString.copyFrom(copy);
    }

    @Test
    void keys_areAllThere_withTheirRevisions() {
        var binary = row(bytes(0, 1, 0xff), "", 13, 13, 1).setValue(bytes(0xff, 0, '\n', 0x80));
        assertThat(read(0))
                .containsExactly(
                        binary.build(),
                        row("again", "second", 19, 19, 1),
                        row("counter", "seven", 6, 28, 7),
                        row("empty", "", 11, 11, 1),
                        row("fruit/apple", "red", 2, 2, 1),
                        row("fruit/fig", "violet", 26, 26, 1),
                        row("fruit/pear", "ripe", 3, 24, 2),
                        row("large", "m".repeat(6000), 14, 14, 1),
                        leased("session/a", "alive", 20, LEASE),
                        leased("session/b", "alive too", 21, LEASE),
                        leased("session/d", "late", 27, LATE_LEASE),
                        row("ключ", "значение", 12, 12, 1));
    }

    /// Checks the metric names in the dashboard and the alerts, where a wrong name would fail
    /// silently.
    @Test
    void whatMonitoringAsksFor_isThere() throws Exception {
        var page = URI.create("http://127.0.0.1:" + data.httpPort() + "/metrics").toURL();
        String shown;
        try (var in = page.openStream()) {
            shown = new String(in.readAllBytes(), UTF_8);
        }
        var docs = Path.of("../../docs/monitoring");
        // A node exports these only if it has followers, a certificate or a slot.
        var conditional =
                List.of(
                        "mainstay_member_silent_seconds",
                        "mainstay_certificate_expiry_timestamp_seconds",
                        "mainstay_copy_lag_seconds",
                        "mainstay_slot_failing",
                        "mainstay_slot_lag_bytes",
                        "mainstay_slot_lost");
        for (var file : List.of("alerts.yml", "grafana.json")) {
            var text = Files.readString(docs.resolve(file));
            assertThat(Pattern.compile("\\b(mainstay|process|grpc)_\\w+").matcher(text).results())
                    .extracting(MatchResult::group)
                    .filteredOn(name -> !conditional.contains(name))
                    .isNotEmpty()
                    .allSatisfy(name -> assertThat(shown).containsPattern("(?m)^" + name + "[ {]"));
        }
    }

    @Test
    void thePast_isReadable_asFarAsItWasNotCompacted() {
        assertThat(read(9))
                .containsExactly(
                        row("counter", "four", 6, 9, 4),
                        row("fruit/apple", "red", 2, 2, 1),
                        row("fruit/pear", "green", 3, 3, 1),
                        row("fruit/plum", "blue", 4, 4, 1),
                        row("fruit/quince", "yellow", 5, 5, 1));
        assertThat(read(17)).extracting(KeyValue::getKey).doesNotContain(bytes('g', 'o', 'n', 'e'));
        assertThat(read(15)).contains(row("gone", "soon", 15, 15, 1));
        assertThatThrownBy(() -> read(8))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageContaining("compacted");
    }

    @Test
    void leases_haveTheirTimeAndTheirKeys() {
        var leases = LeaseGrpc.newBlockingStub(channel);
        assertThat(leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList())
                .extracting(LeaseStatus::getID)
                .containsExactlyInAnyOrder(LEASE, LATE_LEASE);
        var question = LeaseTimeToLiveRequest.newBuilder().setID(LEASE).setKeys(true).build();
        var lease = leases.leaseTimeToLive(question);
        assertThat(lease.getGrantedTTL()).isEqualTo(TTL);
        assertThat(lease.getTTL()).isBetween(TTL - 1000, TTL);
        assertThat(lease.getKeysList())
                .extracting(ByteString::toStringUtf8)
                .containsExactlyInAnyOrder("session/a", "session/b");
    }

    @Test
    void tables_canBeMade_andAreThereAfterARestart() throws Exception {
        try (var connection = data.connect();
                var statement = connection.createStatement()) {
            OldData.checkVersion(connection);
            statement.execute("create table fruit (name text primary key, weight int)");
            statement.execute("insert into fruit values ('apple', 150), ('plum', 30)");
            assertThat(weights(connection)).containsExactly(150, 30);
        }
        var before = read(0);
        data.restart();
        try (var connection = data.connect()) {
            assertThat(weights(connection)).containsExactly(150, 30);
        }
        assertThat(read(0)).isEqualTo(before);
    }

    private static List<Integer> weights(Connection connection) throws SQLException {
        var weights = new ArrayList<Integer>();
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery("select weight from fruit order by name")) {
            while (rows.next()) {
                weights.add(rows.getInt(1));
            }
        }
        return weights;
    }
}
