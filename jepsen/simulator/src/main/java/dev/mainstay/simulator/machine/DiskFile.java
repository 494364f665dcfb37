package dev.mainstay.simulator.machine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Set;

/// A file that a simulated process has opened on its [Disk].
final class DiskFile extends FileChannel {

    private final SimulatedProcess process = SimulatedProcess.current();
    private final Disk disk = process.host().disk();
    private final FileChannel real;
    private final Object key;

    DiskFile(Path path, Set<? extends OpenOption> options, FileAttribute<?>[] attributes)
            throws IOException {
        real = path.getFileSystem().provider().newFileChannel(path, options, attributes);
        process.descriptors.add(real);
        if (options.contains(StandardOpenOption.DELETE_ON_CLOSE)) {
            key = path;
        } else {
            boolean writes =
                    options.contains(StandardOpenOption.WRITE)
                            || options.contains(StandardOpenOption.APPEND);
            key = writes ? disk.track(path) : Disk.key(path);
        }
    }

    @Override
    public void force(boolean withMetadata) throws IOException {
        disk.sync(key);
        // This fails as a real sync would, if the thread was interrupted or the file closed.
        var _ = real.size();
    }

    @Override
    public int write(ByteBuffer bytes) throws IOException {
        disk.beforeWrite(key, real.position(), bytes.remaining());
        return real.write(bytes);
    }

    @Override
    public int write(ByteBuffer bytes, long position) throws IOException {
        disk.beforeWrite(key, position, bytes.remaining());
        return real.write(bytes, position);
    }

    @Override
    public long write(ByteBuffer[] buffers, int from, int length) throws IOException {
        long count = 0;
        for (int i = from; i < from + length; i++) {
            count += write(buffers[i]);
        }
        return count;
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count)
            throws IOException {
        disk.beforeWrite(key, position, count);
        return real.transferFrom(source, position, count);
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        disk.beforeWrite(key, size, Long.MAX_VALUE);
        real.truncate(size);
        return this;
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        return real.read(into);
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
        return real.read(into, position);
    }

    @Override
    public long read(ByteBuffer[] into, int from, int length) throws IOException {
        return real.read(into, from, length);
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target)
            throws IOException {
        return real.transferTo(position, count, target);
    }

    @Override
    public long position() throws IOException {
        return real.position();
    }

    @Override
    public FileChannel position(long position) throws IOException {
        real.position(position);
        return this;
    }

    @Override
    public long size() throws IOException {
        return real.size();
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileLock lock(long position, long size, boolean isShared) throws IOException {
        return real.lock(position, size, isShared);
    }

    @Override
    public FileLock tryLock(long position, long size, boolean isShared) throws IOException {
        return real.tryLock(position, size, isShared);
    }

    @Override
    protected void implCloseChannel() throws IOException {
        process.descriptors.remove(real);
        real.close();
    }
}
