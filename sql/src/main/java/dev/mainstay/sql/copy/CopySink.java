package dev.mainstay.sql.copy;

/// Receives the data of COPY TO, one row at a time.
public interface CopySink {

    void write(byte[] bytes, int from, int length);

    void end();
}
