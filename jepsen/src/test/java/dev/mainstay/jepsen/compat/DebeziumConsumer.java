package dev.mainstay.jepsen.compat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Debezium's embedded engine on the publication `everything`. An engine knows one host, so
/// whenever it fails another one starts at the next node, from the stored offsets.
final class DebeziumConsumer implements AutoCloseable {

    static final String SLOT = "debezium";

    private final Consumer<JsonElement> values;
    private final String moreProperties;
    private final List<Integer> ports;
    private final Path offsets;
    private final Thread thread;

    /// Volatile, like the next: written by the supervising thread.
    private volatile @Nullable DebeziumEngine<?> engine;

    private volatile String lastEnd = "";

    /// Volatile: written by the test's thread.
    private volatile boolean isClosed;

    /// @param values gets the value of each event. If it throws, the engine fails
    /// @param moreProperties lines of `name=value`
    DebeziumConsumer(
            Consumer<JsonElement> values,
            String moreProperties,
            List<Integer> ports,
            Path offsets) {
        this.values = values;
        this.moreProperties = moreProperties;
        this.ports = ports;
        this.offsets = offsets;
        thread = Thread.ofPlatform().daemon().name("debezium").unstarted(this::supervise);
    }

    void start() {
        thread.start();
    }

    /// Returns why the last engine ended.
    String lastEnd() {
        return lastEnd;
    }

    private void supervise() {
        for (int run = 0; !isClosed; run++) {
            var next =
                    DebeziumEngine.create(Json.class)
                            .using(properties(ports.get(run % ports.size())))
                            .using(
                                    (DebeziumEngine.CompletionCallback)
                                            (_, message, _) -> lastEnd = message)
                            .notifying(
                                    event -> values.accept(JsonParser.parseString(event.value())))
                            .build();
            engine = next;
            next.run();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
        }
    }

    private Properties properties(int port) {
        var properties = new Properties();
        """
        name=pgbench
        connector.class=io.debezium.connector.postgresql.PostgresConnector
        plugin.name=pgoutput
        publication.name=everything
        publication.autocreate.mode=disabled
        topic.prefix=bench
        database.hostname=127.0.0.1
        database.port=%d
        database.user=postgres
        database.password=unused
        database.dbname=postgres
        slot.name=%s
        slot.retry.delay.ms=500
        status.update.interval.ms=500
        errors.max.retries=0
        tombstones.on.delete=false
        offset.storage=org.apache.kafka.connect.storage.FileOffsetBackingStore
        offset.storage.file.filename=%s
        offset.flush.interval.ms=0
        max.batch.size=7
        record.processing.threads=1
        converter.schemas.enable=false
        key.converter.schemas.enable=false
        value.converter.schemas.enable=false
        """
                .formatted(port, SLOT, offsets)
                .concat(moreProperties)
                .lines()
                .map(line -> line.split("=", 2))
                .forEach(pair -> properties.setProperty(pair[0], pair[1]));
        return properties;
    }

    @Override
    public void close() {
        isClosed = true;
        var running = engine;
        try {
            if (running != null) {
                running.close();
            }
        } catch (IllegalStateException _) {
            // The engine has ended by itself.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
