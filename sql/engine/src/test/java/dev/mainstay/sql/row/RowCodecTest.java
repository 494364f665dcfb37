package dev.mainstay.sql.row;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The disk format of rows and keys: these bytes lie in stores and may never read differently.
class RowCodecTest {

    private static final List<PgType> TYPES =
            List.of(
                    Types.get(Oids.INT4),
                    Types.get(Oids.TEXT),
                    Types.get(Oids.BOOL),
                    Types.get(Oids.NUMERIC),
                    Types.get(Oids.INT8));

    private static final @Nullable Object[] NOTHING_MISSING = new @Nullable Object[5];

    private static final byte[] KEY = {};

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

    private static Object value(int type, String text) {
        return Types.get(type).codec().parse(text, -1, Formats.DEFAULT);
    }

    @Test
    void row_hasItsFrozenBytes_andReadsAsItWas() {
        var codec = new RowCodec(TYPES, NOTHING_MISSING);
        @Nullable Object[] row = {7, "né", null, value(Oids.NUMERIC, "1.50"), -1L};

        var bytes = codec.encode(row, INLINE);

        assertThat(HexFormat.of().formatHex(bytes))
                .isEqualTo(
                        "01"
                                + "05"
                                + "04"
                                + "00000007"
                                + "00"
                                + "ffffffffffffffff"
                                + "036ec3a9"
                                + "0c"
                                + "000200000000000200011388");
        @Nullable Object[] read = new @Nullable Object[5];
        codec.decodeAll(KEY, bytes, 0, read, _ -> null);
        assertThat(read).containsExactly(row);
        for (int i = 0; i < row.length; i++) {
            assertThat(codec.decode(KEY, bytes, 0, i, _ -> null)).isEqualTo(row[i]);
        }
    }

    @Test
    void theLargestInterval_hasTheBytesOfRelease03_andInfinityHasOthers() {
        var type = Types.get(Oids.INTERVAL);
        var codec = new RowCodec(List.of(type, type, type), new @Nullable Object[3]);
        var largest = new Interval(Integer.MAX_VALUE, Integer.MAX_VALUE, Long.MAX_VALUE);
        @Nullable Object[] row = {largest, Interval.INFINITY, null};
        var fields = "7fffffffffffffff7fffffff7fffffff";

        var bytes = codec.encode(row, INLINE);

        assertThat(HexFormat.of().formatHex(bytes))
                .isEqualTo("010306" + fields + "01" + "00".repeat(31));
        @Nullable Object[] read = new @Nullable Object[3];
        codec.decodeAll(KEY, bytes, 0, read, _ -> null);
        assertThat(read).containsExactly(row);
        assertThat(type.codec().load(HexFormat.of().parseHex(fields))).isEqualTo(largest);
        assertThat(type.codec().encode(Interval.INFINITY))
                .asHexString()
                .isEqualToIgnoringCase(fields);
        assertThat(type.codec().decode(HexFormat.of().parseHex(fields), -1))
                .isEqualTo(Interval.INFINITY);
    }

    @Test
    void column_thatIsYoungerThanTheRow_hasItsMissingValue() {
        var old = new RowCodec(TYPES.subList(0, 3), new @Nullable Object[3]);
        var now = new RowCodec(TYPES, new @Nullable Object[] {null, null, null, null, 42L});

        var bytes = old.encode(new @Nullable Object[] {1, "a", true}, INLINE);

        assertThat(now.decode(KEY, bytes, 0, 1, _ -> null)).isEqualTo("a");
        assertThat(now.decode(KEY, bytes, 0, 3, _ -> null)).isNull();
        assertThat(now.decode(KEY, bytes, 0, 4, _ -> null)).isEqualTo(42L);
    }

    @Test
    void keys_sortAsTheirValues() {
        var sorted =
                Map.of(
                        Oids.INT4,
                        List.of("-2147483648", "-1", "0", "5", "2147483647"),
                        Oids.INT2,
                        List.of("-32768", "-1", "0", "300"),
                        Oids.FLOAT8,
                        List.of("-Infinity", "-1.5", "0", "1e-300", "2", "NaN"),
                        Oids.TEXT,
                        List.of("", "a", "a\u0001", "ab", "b", "é", "\uFFFD", "😀"),
                        Oids.NUMERIC,
                        List.of(
                                "-Infinity",
                                "-1000",
                                "-99.9",
                                "-99.89",
                                "-0.001",
                                "0",
                                "0.0001",
                                "0.5",
                                "0.55",
                                "9",
                                "10",
                                "10.01",
                                "1e30",
                                "Infinity",
                                "NaN"),
                        Oids.BOOL,
                        List.of("f", "t"),
                        Oids.DATE,
                        List.of("-infinity", "1999-12-31", "2026-01-01", "infinity"),
                        Oids.INTERVAL,
                        List.of("-1 mon", "-1 us", "0", "29 days 23:59", "1 mon"),
                        Oids.INT4_ARRAY,
                        List.of("{}", "{1}", "{1,2}", "{1,NULL}", "{2}"));

        sorted.forEach((type, texts) -> {
            var keys = texts.stream().map(text -> key(type, text)).toList();
            assertThat(keys).as(Types.get(type).name()).isSorted().doesNotHaveDuplicates();
        });
    }

    @Test
    void equalValues_haveEqualKeys() {
        assertThat(key(Oids.NUMERIC, "1.50")).isEqualTo(key(Oids.NUMERIC, "1.5"));
        assertThat(key(Oids.NUMERIC, "100")).isEqualTo(key(Oids.NUMERIC, "1e2"));
        assertThat(key(Oids.FLOAT8, "-0")).isEqualTo(key(Oids.FLOAT8, "0"));
        assertThat(key(Oids.INTERVAL, "30 days")).isEqualTo(key(Oids.INTERVAL, "1 mon"));
        assertThat(key(Oids.BPCHAR, "a  ")).isEqualTo(key(Oids.BPCHAR, "a"));
    }

    @Test
    void aRowWithALargeValue_keepsItsBytes() {
        var reference = new LargeValue.Reference(0x4001, 7, 4, 2);
        var sink =
                new LargeValueSink() {
                    @Override
                    public int rowBytesMax() {
                        return 3;
                    }

                    @Override
                    public LargeValue.Reference store(byte[] value) {
                        return reference;
                    }
                };
        var text = Types.get(Oids.TEXT);
        var codec = new RowCodec(List.of(text, text), new @Nullable Object[2]);
        var bytes = codec.encode(new @Nullable Object[] {"abab", "c"}, sink);

        assertThat(HexFormat.of().formatHex(bytes))
                .isEqualTo(
                        "020200"
                                + "29"
                                + "00004001"
                                + "0000000000000007"
                                + "00000004"
                                + "00000002"
                                + "0263");
        assertThat(HexFormat.of().formatHex(reference.key(1)))
                .isEqualTo("74" + "00000001" + "00004001" + "0000000000000007" + "00000001");
        LargeValue.Chunks chunks = _ -> ByteBuffer.wrap(new byte[] {'a', 'b'});
        assertThat(LargeValue.resolve(codec.decode(KEY, bytes, 0, 0, chunks))).isEqualTo("abab");
        assertThat(codec.decode(KEY, bytes, 0, 1, chunks)).isEqualTo("c");
    }

    @Test
    void keysOfVersion0_keepTheirBytes() {
        assertThat(key(Oids.BPCHAR, "a \n", 0)).isEqualTo("610a0001");
        assertThat(key(Oids.BPCHAR, "a \n", 1)).isEqualTo("61200a0001");
        assertThat(key(Oids.INT4_ARRAY, "{1}", 0))
                .isEqualTo("018000000100000000010000000180000001");
    }

    private static String key(int type, String text) {
        return key(type, text, 1);
    }

    private static String key(int type, String text, int version) {
        var sink = new KeyBuilder();
        KeyEncoder.of(Types.get(type), version).write(sink, value(type, text));
        return HexFormat.of().formatHex(sink.toByteArray());
    }
}
