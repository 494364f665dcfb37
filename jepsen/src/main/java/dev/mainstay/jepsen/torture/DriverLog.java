package dev.mainstay.jepsen.torture;

import dev.mainstay.jepsen.history.Recorder;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/// Writes the recoveries of the JDBC driver to `driver.log`, with the times of the history. The
/// history cannot show them, because the clients do not notice them. Thread-safe.
final class DriverLog extends Handler implements AutoCloseable {

    private final Logger logger = Logger.getLogger("dev.mainstay.client.jdbc");
    private final Recorder recorder;
    private final PrintWriter out;

    DriverLog(Path folder, Recorder recorder) throws IOException {
        this.recorder = recorder;
        out = new PrintWriter(Files.newBufferedWriter(folder.resolve("driver.log")), true);
        logger.setLevel(Level.FINE);
        logger.addHandler(this);
    }

    @Override
    public void publish(LogRecord record) {
        out.printf(
                Locale.ROOT,
                "%.3f s %s: %s%n",
                recorder.nanos() / 1e9,
                Thread.currentThread().getName(),
                new SimpleFormatter().formatMessage(record));
    }

    @Override
    public void flush() {
        out.flush();
    }

    @Override
    public void close() {
        logger.removeHandler(this);
        out.close();
    }
}
