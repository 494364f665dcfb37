package dev.mainstay.jepsen.torture;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.DoubleSupplier;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/// Writes the recoveries of the JDBC driver to `driver.log`. No other record of a run can show
/// them, because the clients do not notice them. Thread-safe.
public final class DriverLog extends Handler implements AutoCloseable {

    private final Logger logger = Logger.getLogger("dev.mainstay.client.jdbc");
    private final DoubleSupplier seconds;
    private final PrintWriter out;

    /// @param seconds the clock of the run's other records
    public DriverLog(Path folder, DoubleSupplier seconds) throws IOException {
        this.seconds = seconds;
        out = new PrintWriter(Files.newBufferedWriter(folder.resolve("driver.log")), true);
        logger.setLevel(Level.FINE);
        logger.addHandler(this);
    }

    @Override
    public void publish(LogRecord record) {
        out.printf(
                Locale.ROOT,
                "%.3f s %s: %s%n",
                seconds.getAsDouble(),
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
