package dev.mainstay.statemachine.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Short words for tests that write text into a byte store.
final class Bytes {

    private Bytes() {}

    static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    static void put(ByteStore store, ColumnFamily family, String key, String value) {
        try (var batch = store.newBatch()) {
            batch.put(family, bytes(key), bytes(value));
            store.write(batch);
        }
    }

    static List<String> keys(
            ByteReader reader,
            ColumnFamily family,
            String from,
            @Nullable String to,
            boolean descending) {
        var keys = new ArrayList<String>();
        try (var cursor =
                reader.scan(family, bytes(from), to == null ? null : bytes(to), descending)) {
            while (cursor.next()) {
                keys.add(new String(cursor.key(), UTF_8));
            }
        }
        return keys;
    }

    static Map<String, String> entries(ByteReader reader, ColumnFamily family) {
        var entries = new TreeMap<String, String>();
        try (var cursor = reader.scan(family, new byte[0], null, false)) {
            while (cursor.next()) {
                entries.put(new String(cursor.key(), UTF_8), new String(cursor.value(), UTF_8));
            }
        }
        return entries;
    }

    /// One of about a thousand, of 0 to 3 letters.
    static String randomKey(SplittableRandom random) {
        var key = new StringBuilder();
        for (int i = random.nextInt(4); i > 0; i--) {
            key.append((char) ('a' + random.nextInt(10)));
        }
        return key.toString();
    }

    /// Ascending keys that all have one value.
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Rows(List<String> keys, byte[] value) implements SortedRows {
        @Override
        public byte[] firstKey() {
            return Bytes.bytes(keys.getFirst());
        }

        @Override
        public byte[] lastKey() {
            return Bytes.bytes(keys.getLast());
        }

        @Override
        public int bytes() {
            return keys.size() * value.length;
        }

        @Override
        public byte[] valueHeader() {
            return Arrays.copyOf(value, Math.min(1, value.length));
        }

        @Override
        public void forEachSlice(SliceConsumer consumer) {
            int header = valueHeader().length;
            for (var text : keys) {
                var key = Bytes.bytes(text);
                var row = ByteBuffer.allocate(value.length + key.length).put(value).put(key);
                consumer.accept(
                        row.array(), value.length, key.length, header, value.length - header);
            }
        }
    }
}
