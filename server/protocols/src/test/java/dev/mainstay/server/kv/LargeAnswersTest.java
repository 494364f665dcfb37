package dev.mainstay.server.kv;

import static dev.mainstay.server.kv.EtcdFixture.error;
import static dev.mainstay.server.kv.Requests.delete;
import static dev.mainstay.server.kv.Requests.op;
import static dev.mainstay.server.kv.Requests.put;
import static dev.mainstay.server.kv.Requests.range;
import static dev.mainstay.server.kv.Requests.txn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.client.proto.RangeRequest;
import java.util.ArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// A store that is larger than what a node can hold in memory for one answer.
class LargeAnswersTest {

    private static final String TOO_LARGE =
            "8 grpc: trying to send message larger than max: ask for parts of it, with a limit";
    private static final String DONE =
            "2 etcdserver: the request was carried out, but what it found is too large for one"
                    + " answer: read it at the revision before";
    private static final String NOT_DELETED = "8 etcdserver: nothing was deleted: ";
    private static final int KEYS = 72;

    private static final EtcdFixture ETCD = new EtcdFixture();

    @BeforeAll
    static void fill() {
        var value = "v".repeat(1_400_000);
        for (int i = 0; i < KEYS; i++) {
            ETCD.put("k%02d".formatted(i), value);
        }
    }

    @AfterAll
    static void close() {
        ETCD.close();
    }

    private static RangeRequest.Builder all() {
        return range("k", "l");
    }

    @Test
    void whatFitsNoMemory_isRefused_whateverReadsIt() {
        var halves = txn().addSuccess(op(range("k", "k4"))).addSuccess(op(range("k4", "l")));

        assertThat(error(() -> ETCD.kv().range(all().build()))).isEqualTo(TOO_LARGE);
        assertThat(error(() -> ETCD.kv().txn(halves.build()))).isEqualTo(TOO_LARGE);
    }

    /// This range fits into memory, but exceeds the limit for responses that wait to be sent.
    @Test
    void whatFitsNoMessage_isRefusedInTheSameWords() {
        assertThat(error(() -> ETCD.kv().range(range("k", "k4").build()))).isEqualTo(TOO_LARGE);
    }

    @Test
    void partsOfIt_areRead_inAnyOrder() {
        var first = ETCD.kv().range(all().setLimit(3).build());
        var newest =
                ETCD.kv()
                        .range(
                                all().setLimit(1)
                                        .setSortTarget(RangeRequest.SortTarget.MOD)
                                        .setSortOrder(RangeRequest.SortOrder.DESCEND)
                                        .build());
        var keys = ETCD.kv().range(all().setKeysOnly(true).build());

        var most = ETCD.kv().range(all().setKeysOnly(true).setLimit(KEYS - 1L).build());

        assertThat(most.getKvsCount()).isEqualTo(KEYS - 1);
        assertThat(first.getKvsCount()).isEqualTo(3);
        assertThat(first.getCount()).isEqualTo(KEYS);
        assertThat(newest.getKvs(0).getKey().toStringUtf8()).isEqualTo("k71");
        assertThat(newest.getMore()).isTrue();
        assertThat(keys.getKvsCount()).isEqualTo(KEYS);
    }

    /// The range is read after the entry has been applied, so that later entries do not wait, and
    /// gives the same answer.
    @Test
    void aTransactionThatWrites_findsMuch_asItWasJustThen() {
        var txn = txn().addSuccess(op(put("k00a", "new"))).addSuccess(op(range("k", "k1")));
        var unanswered =
                txn().addSuccess(op(put("other", "written"))).addSuccess(op(all())).build();

        var found = ETCD.kv().txn(txn.build());
        ETCD.delete("k00a");

        assertThat(found.getResponses(1).getResponseRange().getKvsList())
                .extracting(kv -> kv.getKey().toStringUtf8())
                .startsWith("k00", "k00a", "k01")
                .hasSize(11);
        assertThat(error(() -> ETCD.kv().txn(unanswered))).isEqualTo(DONE);
        assertThat(ETCD.get("other").getCount()).isEqualTo(1);
    }

    /// The range is cheap to find, but exceeds the limit for responses that wait to be sent.
    @Test
    void aTransactionThatWrites_isNotCalledRefused_whenItsAnswerIsTooLarge() {
        var txn = txn().addSuccess(op(put("another", "written"))).addSuccess(op(range("k", "k4")));

        assertThat(error(() -> ETCD.kv().txn(txn.build()))).isEqualTo(DONE);
        assertThat(ETCD.get("another").getCount()).isEqualTo(1);
    }

    @Test
    void whatCouldNotBeReturned_isNotDeleted() {
        var all = delete("k", "l").setPrevKv(true).build();
        var half = delete("k", "k4").setPrevKv(true).build();

        assertThat(error(() -> ETCD.kv().deleteRange(all))).startsWith(NOT_DELETED);
        assertThat(error(() -> ETCD.kv().deleteRange(half))).startsWith(NOT_DELETED);
        assertThat(ETCD.kv().range(all().setCountOnly(true).build()).getCount()).isEqualTo(KEYS);
    }

    /// Kubernetes does not retry with a smaller limit.
    @Test
    void aPageThatWouldBeTooLarge_isAShorterOne() {
        var keys = new ArrayList<String>();
        long revision = 0;
        var from = "k";
        boolean isMore = true;
        while (isMore) {
            var page =
                    ETCD.kv().range(range(from, "l").setLimit(1_000).setRevision(revision).build());
            assertThat(page.getCount()).isEqualTo(KEYS - keys.size());
            page.getKvsList().forEach(kv -> keys.add(kv.getKey().toStringUtf8()));
            revision = revision == 0 ? page.getHeader().getRevision() : revision;
            from = keys.getLast() + "\0";
            isMore = page.getMore();
            ETCD.put("k99", "later");
        }
        ETCD.delete("k99");

        assertThat(keys).hasSize(KEYS).isSorted().doesNotHaveDuplicates();
    }
}
