package dev.mainstay.server.kv;

import static dev.mainstay.server.kv.EtcdFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.feed.Change;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.support.Await;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class KeyChangesTest {

    private final EtcdFixture etcd = new EtcdFixture();
    private final KeyChanges changes = new KeyChanges(etcd.gateway);

    @AfterEach
    void close() {
        etcd.close();
    }

    private static final class Heard implements KeyChanges.Listener {

        final List<Long> revisions = new CopyOnWriteArrayList<>();

        @Override
        public void changed(Change change, long revision) {
            revisions.add(revision);
        }

        @Override
        public void lost() {
            revisions.add(-1L);
        }
    }

    /// Thousands of idle observers must not slow down a put of another key.
    @Test
    void whoListensToOneKey_isLeftAloneByOthers() throws Exception {
        var range = KeyRange.only(KvRequests.key(bytes("b")));
        var heard = new Heard();
        changes.add(range, heard);

        etcd.put("a", "1");
        etcd.put("b", "2");
        etcd.put("c", "3");
        etcd.put("b", "4");
        Await.until(() -> heard.revisions.size() == 2);
        changes.remove(range, heard);
        etcd.put("b", "5");
        var again = new Heard();
        changes.add(range, again);
        etcd.put("b", "6");
        Await.until(() -> again.revisions.contains(7L));

        assertThat(heard.revisions).containsExactly(3L, 5L);
        // A new listener also gets earlier changes that the feed thread has not yet passed on.
        assertThat(again.revisions).isIn(List.of(7L), List.of(6L, 7L));
    }
}
