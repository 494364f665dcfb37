package dev.mainstay.statemachine.storage.sst;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;

/// The hash and the decompressors of RocksDB's native library, which must be loaded. Thread-safe.
@SuppressWarnings("restricted")
final class BlockFunctions {
    private static final MethodHandle XXH3 =
            function("ROCKSDB_XXH3_64bits", FunctionDescriptor.of(JAVA_LONG, ADDRESS, JAVA_LONG));
    private static final MethodHandle LZ4 =
            function(
                    "LZ4_decompress_safe",
                    FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, JAVA_INT, JAVA_INT));
    private static final MethodHandle ZSTD =
            function(
                    "ZSTD_decompress",
                    FunctionDescriptor.of(JAVA_LONG, ADDRESS, JAVA_LONG, ADDRESS, JAVA_LONG));

    private BlockFunctions() {}

    private interface Call {
        long run() throws Throwable;
    }

    private static MethodHandle function(String name, FunctionDescriptor signature) {
        var address = SymbolLookup.loaderLookup().findOrThrow(name);
        return Linker.nativeLinker()
                .downcallHandle(address, signature, Linker.Option.critical(true));
    }

    static long xxh3(MemorySegment bytes) {
        return call(() -> (long) XXH3.invokeExact(bytes, bytes.byteSize()));
    }

    /// Returns whether the decompressed bytes fill `to` exactly.
    static boolean lz4(MemorySegment from, MemorySegment to) {
        int size = (int) to.byteSize();
        return call(() -> (int) LZ4.invokeExact(from, to, (int) from.byteSize(), size)) == size;
    }

    /// Returns whether the decompressed bytes fill `to` exactly.
    static boolean zstd(MemorySegment from, MemorySegment to) {
        long size = to.byteSize();
        return call(() -> (long) ZSTD.invokeExact(to, size, from, from.byteSize())) == size;
    }

    private static long call(Call call) {
        try {
            return call.run();
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError("a C function throws nothing", e);
        }
    }
}
