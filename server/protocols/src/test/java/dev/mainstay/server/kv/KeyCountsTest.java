package dev.mainstay.server.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class KeyCountsTest {

    private final KeyCounts counts = new KeyCounts();
    private final AtomicInteger walks = new AtomicInteger();

    private long count(EtcdFixture etcd, KeyRange range) {
        try (var view = etcd.gateway.store().openReadView()) {
            var watched =
                    (ReadView)
                            Proxy.newProxyInstance(
                                    ReadView.class.getClassLoader(),
                                    new Class<?>[] {ReadView.class},
                                    (_, method, arguments) -> {
                                        if (method.getName().equals("count")) {
                                            walks.incrementAndGet();
                                        }
                                        return method.invoke(view, arguments);
                                    });
            return counts.count(watched, range, view.position().revision());
        }
    }

    @Test
    void aRangeThatIsCountedAgain_isNotWalkedAgain_butWhatWasChangedSince() throws Rejection {
        try (var etcd = new EtcdFixture()) {
            for (int i = 10; i < 40; i++) {
                etcd.put("k" + i, "");
            }
            var range = KvRequests.range(EtcdFixture.bytes("k"), EtcdFixture.bytes("l"));
            assertThat(count(etcd, range)).isEqualTo(30);

            etcd.put("k10", "again");
            etcd.put("k50", "new");
            etcd.put("l", "elsewhere");
            assertThat(count(etcd, range)).isEqualTo(31);
            var _ = etcd.kv().deleteRange(Requests.delete("k2", "k3").build());
            assertThat(count(etcd, range)).isEqualTo(21);
            assertThat(count(etcd, range)).isEqualTo(21);

            assertThat(walks).hasValue(1);
        }
    }
}
