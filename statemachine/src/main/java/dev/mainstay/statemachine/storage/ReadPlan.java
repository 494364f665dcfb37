package dev.mainstay.statemachine.storage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The reads that some work will probably make, in their order. A plan is a hint for the
/// [Prefetcher], so a wrong plan costs only time.
public record ReadPlan(List<Row> rows, List<Scan> scans) {

    /// Creates an empty plan, to whose lists the caller adds.
    public ReadPlan() {
        this(new ArrayList<>(), new ArrayList<>());
    }

    /// A read by key. Rows are comparable, so that keys with equal hashes do not slow a map.
    public record Row(ColumnFamily family, byte[] key) implements Comparable<Row> {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Row row && compareTo(row) == 0;
        }

        @Override
        public int hashCode() {
            return PointCache.hash(key, Integer.SIZE);
        }

        @Override
        public int compareTo(Row other) {
            int order = family.compareTo(other.family);
            return order != 0 ? order : Arrays.compareUnsigned(key, other.key);
        }
    }

    /// A scan, whose result may lead to reads by key. Runs on any thread.
    public interface Scan {

        /// Returns the first rows that the work will read after this scan.
        ///
        /// @param bytesMax about how many bytes the scan may read
        List<Row> run(ByteReader stored, long bytesMax);
    }
}
