package dev.mainstay.sql.type;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.type.json.JsonReader;
import dev.mainstay.sql.type.json.JsonWriter;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The binary form of jsonb. These bytes lie in stores and may never read differently.
class BinaryJsonTest {

    private static final Codec CODEC = Types.get(Oids.JSONB).codec();

    private static Json stored(Json value) {
        return (Json) CODEC.load(CODEC.storeSearchable(value));
    }

    private static void assertBytes(String text, String hex) {
        var bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
        assertThat(CODEC.storeSearchable(JsonReader.read(text))).as(text).isEqualTo(bytes);
        assertThat(JsonWriter.write((Json) CODEC.load(bytes))).isEqualTo(text);
    }

    @Test
    void values_haveTheirFrozenBytes() {
        assertBytes("null", "02 00");
        assertBytes("false", "02 03");
        assertBytes("true", "02 04");
        assertBytes("-1.50", "02 2a 2d312e3530");
        assertBytes("\"é\\n\"", "02 19 c3a90a");
        assertBytes("[]", "02 15 00 01");
        assertBytes("{\"b\": [7], \"aa\": {}}", "02 7e 02 02 0962 25 01 01 0a37 116161 16 00 01");
        // The header takes two bytes, and the index has the offsets of the entries 16 and 32.
        assertBytes(
                "[" + "1, ".repeat(32) + "null]",
                "02 dd04 21 01 00000020 00000040" + "0a31".repeat(32) + "00");
    }

    @Test
    void theTextForm_keepsItsBytes_andIsStillRead() {
        var bytes = HexFormat.of().parseHex("017b2261223a20312e307d");
        assertThat(CODEC.store(stored(JsonReader.read("{\"a\":1.0}")))).isEqualTo(bytes);
        assertThat(JsonWriter.write((Json) CODEC.load(bytes))).isEqualTo("{\"a\": 1.0}");
    }

    @Test
    void storedValues_behaveAsTheirTrees() {
        var values = new RandomJson(1);
        var english = Collator.of(Collator.Kind.ICU, "en", true);
        var other = values.next();
        for (int i = 0; i < 1_500; i++) {
            var tree = values.next();
            var stored = stored(tree);
            assertAlike(stored, tree);
            assertThat(CODEC.storeSearchable(stored)).isEqualTo(CODEC.storeSearchable(tree));
            assertThat(CODEC.storeSearchable(CODEC.load(CODEC.store(tree))))
                    .isEqualTo(CODEC.storeSearchable(tree));
            // The same shape with other scales or letters differs only far from the beginning.
            var text = JsonWriter.write(tree);
            for (var rival :
                    new Json[] {
                        other,
                        JsonReader.read(text.replace("1.0", "1")),
                        JsonReader.read(text.replace('é', 'Z')),
                        JsonReader.read(text.replace("true", "false"))
                    }) {
                assertSameRelation(tree, rival, Collator.C);
                assertSameRelation(tree, rival, english);
            }
            other = tree;
        }
    }

    private static void assertSameRelation(Json a, Json b, Collator collator) {
        int order = Integer.signum(a.compareTo(b, collator));
        for (var left : new Json[] {a, stored(a)}) {
            var right = stored(b);
            assertThat(Integer.signum(left.compareTo(right, collator))).isEqualTo(order);
            assertThat(left.equals(right)).isEqualTo(order == 0);
            assertThat(ValueIdentity.isSame(left, right))
                    .isEqualTo(JsonWriter.write(a).equals(JsonWriter.write(b)));
        }
    }

    private static void assertAlike(@Nullable Json found, @Nullable Json tree) {
        if (found == null || tree == null) {
            assertThat(found).isEqualTo(tree);
            return;
        }
        assertThat(JsonWriter.write(found)).isEqualTo(JsonWriter.write(tree));
        assertThat(found.hashCode()).isEqualTo(tree.hashCode());
        assertThat(found.depth()).isEqualTo(tree.depth());
        if (tree instanceof Json.Array array) {
            for (int i = 0; i < array.size(); i++) {
                assertAlike(((Json.Array) found).get(i), array.get(i));
            }
        } else if (tree instanceof Json.Members members) {
            var object = (Json.Members) found;
            assertThat(object.keys()).isEqualTo(members.keys());
            for (var key : members.keys()) {
                assertAlike(object.get(key), members.get(key));
                assertThat(object.entries().has(key + "?")).isFalse();
            }
            for (var key : RandomJson.KEYS) {
                assertThat(object.entries().has(key)).isEqualTo(members.get(key) != null);
            }
        }
    }

    @Test
    void aValue_keepsNoByteOfItsRow() {
        var stored = CODEC.storeSearchable(JsonReader.read("{\"a\": [1]}"));
        var row = new byte[stored.length + 6];
        System.arraycopy(stored, 0, row, 3, stored.length);
        var value = (Json) CODEC.load(row, 3, 3 + stored.length);
        Arrays.fill(row, (byte) 0);
        assertThat(JsonWriter.write(value)).isEqualTo("{\"a\": [1]}");
    }

    @Test
    void aSmallPart_doesNotKeepItsDocumentInMemory() {
        var document =
                stored(JsonReader.read("{\"a\": [1], \"b\": \"" + "x".repeat(50_000) + "\"}"));
        var borrowed = ((Json.Members) BinaryJson.borrow(document)).get("a");
        assertThat(ValueSize.of(document)).isBetween(50_000L, 50_200L);
        assertThat(ValueSize.of(((Json.Members) document).get("a"))).isLessThan(100);
        assertThat(ValueSize.of(BinaryJson.keep(Objects.requireNonNull(borrowed)))).isLessThan(100);
    }

    @Test
    void aStoredValue_countsTowardsTheDepthOfItsContainer() {
        Json deep = Json.Null.VALUE;
        for (int i = 0; i < Nesting.JSON.limit(); i++) {
            deep = new Json.Array(new Json[] {i % 100 == 0 ? stored(deep) : deep});
        }
        var parts = new Json[] {stored(deep)};
        assertThatThrownBy(() -> new Json.Array(parts)).hasMessageContaining("stack depth");
    }
}
