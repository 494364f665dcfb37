package dev.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.backup.StateImage;
import dev.mainstay.server.group.StoreDirectory;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.support.Await;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Tag("faults")
class DivergedStateTest {

    private static final String CALM = "ha.election_timeout = 3s";

    @Test
    void aMemberWithAnotherDigest_keepsACopy_andRecordsAnEvent(@TempDir Path folder)
            throws Exception {
        var first = InProcessNode.configure(folder, "n1", CALM);
        var wrong = InProcessNode.configure(folder, "n3", CALM);
        var nodes =
                new ArrayList<>(
                        InProcessNode.found(
                                first, InProcessNode.configure(folder, "n2", CALM), wrong));
        try {
            var identical = "SELECT count(*) FROM ha.verify_replicas() WHERE is_identical";
            first.awaitSql(identical, "3");
            nodes.removeLast().close();
            addStraySetting(StoreDirectory.open(wrong.config().directory()).current());
            nodes.add(Node.start(wrong.config()));

            var events = " FROM ha.events WHERE event = 'diverged' AND member = 'n3'";
            Await.until(
                    "the state is replaced",
                    () -> {
                        // The members compare the answers of a check only until the next one
                        // begins.
                        Thread.sleep(2_000);
                        return first.sql(identical).equals("3");
                    });
            first.awaitSql("SELECT count(*)" + events, "1");
            var copy = first.sql("SELECT substring(detail FROM 'kept in (.*),')" + events);
            var _ = StateImage.restore(Path.of(copy), folder.resolve("restored"));
            try (var store = StateImage.open(folder.resolve("restored"));
                    var view = store.openReadView()) {
                assertThat(view.setting("stray")).isNotNull();
            }
        } finally {
            nodes.parallelStream().forEach(Node::close);
        }
    }

    private static void addStraySetting(Path state) {
        Position at;
        try (var store = StateImage.open(state)) {
            at = store.position();
            var stray =
                    new PutSetting(new TxnId(7, 7), at.revision(), "stray", new byte[] {1}, null);
            var _ =
                    store.apply(
                            at.index() + 1,
                            at.term(),
                            at.micros(),
                            List.of(ByteBuffer.wrap(CommandCodec.encode(stray))),
                            _ -> false);
            var _ = store.flush();
        }
        StateImage.rewind(state, at.index(), at.term());
    }
}
