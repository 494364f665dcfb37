package dev.mainstay.server.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class FileHandlesTest {

    @Test
    void clientsGetWhatFilesLeave_andMoreWhenOthersHaveGone() {
        var open = new AtomicLong(124);
        var handles = new FileHandles(open::get, 1024);

        while (handles.admitsClient()) {
            open.incrementAndGet();
        }

        assertThat(handles.storeFilesMax()).isEqualTo(256);
        assertThat(open.get()).isEqualTo(1024 - 256 - 64);
        assertThat(handles.gauges())
                .containsEntry("open", 704L)
                .containsEntry("refused_connections", 1L);
        open.addAndGet(-10);
        assertThat(handles.admitsClient()).isTrue();
    }

    @Test
    void theHttpPort_hasItsHandlesBesideTheReserve_andNoMoreThanAFifthOfAll() {
        var open = new AtomicLong(124);
        var handles = new FileHandles(open::get, 1024);
        assertThat(handles.setAsideForHttp(10_000)).isEqualTo(204);
        assertThat(handles.setAsideForHttp(200)).isEqualTo(200);

        while (handles.admitsClient()) {
            open.incrementAndGet();
        }

        assertThat(open.get()).isEqualTo(1024 - 256 - 64 - 200);
    }
}
