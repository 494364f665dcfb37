package dev.mainstay.support;

import java.io.IOException;
import java.io.OutputStream;

/// An output stream that writes a single byte as a block of one.
public abstract class BlockOutputStream extends OutputStream {

    @Override
    public final void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public abstract void write(byte[] bytes, int offset, int length) throws IOException;
}
