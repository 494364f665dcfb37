package dev.mainstay.sql.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.error.SqlException;
import org.junit.jupiter.api.Test;

class NodeHeapTest {

    private static final long MB = 1 << 20;

    private long live = 100 * MB;
    private long garbage;
    private int collections;
    private final NodeHeap heap =
            new NodeHeap(
                    () -> live + garbage,
                    900 * MB,
                    _ -> {
                        garbage = 0;
                        collections++;
                    });

    @Test
    void garbage_isCollected_beforeAnybodyIsRefused() {
        garbage = 700 * MB;

        heap.need(100 * MB);

        assertThat(collections).isEqualTo(1);
    }

    @Test
    void whatIsTooMuch_isRefusedAtOnce_andTheNextSmallerPieceIsGiven() {
        assertThatThrownBy(() -> heap.need(600 * MB))
                .isInstanceOf(SqlException.class)
                .hasMessageContaining("out of memory");

        heap.need(300 * MB);
        assertThat(collections).isEqualTo(1);
    }

    @Test
    void aPieceThatAnotherWasPromised_isNotGivenTwice_untilItIsDone() throws Exception {
        var other = new Thread(() -> heap.need(300 * MB));
        other.start();
        other.join();

        assertThat(heap.has(300 * MB)).isFalse();

        live = 50 * MB;
        assertThat(heap.has(200 * MB)).isTrue();
        heap.done();
    }

    @Test
    void whatWasRefused_isNotCounted_andTheRestIsGivenBackWithoutAsking() {
        var growth = new GrowthCheck(heap);
        growth.add(10 * MB);
        live = 900 * MB;

        assertThatThrownBy(() -> growth.add(50 * MB)).isInstanceOf(SqlException.class);
        growth.remove(4 * MB);

        assertThat(growth.bytes()).isEqualTo(6 * MB);
    }

    @Test
    void thousandsOfSmallSessions_thatFillTheHeap_areEvictedAsFarAsNeeded() {
        var users = new HeapUsers(900 * MB);
        var owner =
                new HeapUser.Owner() {
                    int terminated;

                    @Override
                    public DeepSize.Size measure() {
                        return new DeepSize.Size(MB / 8, true);
                    }

                    @Override
                    public void wake() {}

                    @Override
                    public void terminate() {
                        terminated++;
                    }
                };
        for (int i = 0; i < 5_000; i++) {
            users.add(new HeapUser(heap, owner));
        }

        assertThat(users.evict(10 * MB, 590 * MB, 0, false)).isFalse();
        assertThat(users.evict(10 * MB, 700 * MB, 0, true)).isTrue();

        assertThat(owner.terminated).isEqualTo(80);
    }

    @Test
    void releasableData_isGivenUp_onlyIfThatMakesRoom() {
        live = 400 * MB;
        var data =
                new NodeHeap.Releasable() {
                    long bytes = 200 * MB;

                    @Override
                    public long heldBytes() {
                        return bytes;
                    }

                    @Override
                    public void release() {
                        live -= bytes;
                        bytes = 0;
                    }
                };
        heap.addReleasable(data);
        assertThatThrownBy(() -> heap.need(500 * MB)).isInstanceOf(SqlException.class);
        assertThat(data.bytes).isPositive();
        heap.need(300 * MB);
        assertThat(data.bytes).isZero();
    }

    @Test
    void smallPieces_areNeverRefused() {
        live = 900 * MB;

        heap.need(NodeHeap.LARGE - 1);

        assertThat(collections).isZero();
    }
}
