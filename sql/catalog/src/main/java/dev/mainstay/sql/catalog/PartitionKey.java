package dev.mainstay.sql.catalog;

import java.util.List;
import java.util.stream.Stream;

/// PARTITION BY; a row of `pg_partitioned_table`.
///
/// @param parts the key's columns and expressions. Each has a btree operator class, also in a hash
///   key, where that class names the equality
public record PartitionKey(Strategy strategy, List<Index.Part> parts) {
    /// `pg_partitioned_table.partstrat`.
    public enum Strategy {
        HASH('h'),
        LIST('l'),
        RANGE('r');

        private final char letter;

        Strategy(char letter) {
            this.letter = letter;
        }

        public char letter() {
            return letter;
        }

        static Strategy of(char letter) {
            return Stream.of(values()).filter(one -> one.letter == letter).findAny().orElseThrow();
        }
    }

    public PartitionKey {
        parts = List.copyOf(parts);
    }
}
