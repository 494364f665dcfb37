package dev.mainstay.bench.micro;

import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.row.KeyEncoder;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.row.LargeValueSink;
import dev.mainstay.sql.row.RowCodec;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;

import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// The time to encode and decode a typical row and its key, and to lex and parse a short statement.
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 3, time = 1)
public class HotPaths {

    private static final List<PgType> TYPES =
            IntStream.of(Oids.INT8, Oids.INT4, Oids.NUMERIC, Oids.TEXT)
                    .mapToObj(Types::get)
                    .toList();
    private static final List<String> VALUES = List.of("123456", "4711", "399.95", "shipped");
    private static final int NUMERIC_COLUMN = 2;
    private static final int KEY_VERSION = 1;

    private static final LargeValueSink INLINE =
            new LargeValueSink() {
                @Override
                public int rowBytesMax() {
                    return Integer.MAX_VALUE;
                }

                @Override
                public LargeValue.Reference store(byte[] value) {
                    throw new AssertionError("every row fits");
                }
            };

    // The inputs are not final, so that the compiler cannot fold them.
    private String select = "SELECT abalance FROM pgbench_accounts WHERE aid = 123456";
    private Object[] row =
            IntStream.range(0, TYPES.size())
                    .mapToObj(i -> TYPES.get(i).codec().parse(VALUES.get(i), -1, Formats.DEFAULT))
                    .toArray();
    private RowCodec codec = new RowCodec(TYPES, new Object[TYPES.size()]);
    private KeyEncoder[] encoders =
            TYPES.stream().map(type -> KeyEncoder.of(type, KEY_VERSION)).toArray(KeyEncoder[]::new);
    private byte[] key = encodeKey();
    private byte[] stored = encodeRow();

    @Benchmark
    public byte[] encodeRow() {
        return codec.encode(row, INLINE);
    }

    @Benchmark
    public Object[] decodeRow() {
        var decoded = new Object[row.length];
        codec.decodeAll(key, stored, 0, decoded, _ -> null);
        return decoded;
    }

    @Benchmark
    public Object decodeNumericColumn() {
        return codec.decode(key, stored, 0, NUMERIC_COLUMN, _ -> null);
    }

    @Benchmark
    public byte[] encodeKey() {
        var builder = new KeyBuilder();
        for (int column = 0; column < encoders.length; column++) {
            encoders[column].write(builder, row[column]);
        }
        return builder.toByteArray();
    }

    @Benchmark
    public Object parseSelect() {
        return Parser.parse(select);
    }
}
