package dev.mainstay.statemachine.storage;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import org.rocksdb.RocksIterator;

/// Copies the key and the value of an iterator's row through RocksDB's C API. Its Java API builds
/// each array by calls back into the JVM, which cost as much as the step to the next row. Belongs
/// to the iterator's thread.
///
/// The iterator must be open and valid. Otherwise the process crashes.
@SuppressWarnings("restricted")
final class IteratorBytes {
    private static final MethodHandle KEY = function("rocksdb_iter_key");
    private static final MethodHandle VALUE = function("rocksdb_iter_value");
    private static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

    /// A `rocksdb_iterator_t`, whose only field is the pointer that the Java API holds too.
    private final MemorySegment iterator;

    private final long[] length = new long[1];
    private final MemorySegment lengthPointer = MemorySegment.ofArray(length);

    IteratorBytes(RocksIterator iterator) {
        this.iterator = MemorySegment.ofArray(new long[] {iterator.getNativeHandle()});
    }

    /// Both functions only return two fields, so they need no transition out of Java.
    private static MethodHandle function(String name) {
        return Linker.nativeLinker()
                .downcallHandle(
                        SymbolLookup.loaderLookup().findOrThrow(name),
                        FunctionDescriptor.of(JAVA_LONG, ADDRESS, ADDRESS),
                        Linker.Option.critical(true));
    }

    byte[] key() {
        try {
            return copy((long) KEY.invokeExact(iterator, lengthPointer));
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError("a C function throws nothing", e);
        }
    }

    byte[] value() {
        try {
            return copy((long) VALUE.invokeExact(iterator, lengthPointer));
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError("a C function throws nothing", e);
        }
    }

    private byte[] copy(long address) {
        var bytes = new byte[Math.toIntExact(length[0])];
        MemorySegment.copy(MEMORY, JAVA_BYTE, address, bytes, 0, bytes.length);
        return bytes;
    }
}
