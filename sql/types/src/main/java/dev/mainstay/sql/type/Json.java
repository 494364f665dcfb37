package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A jsonb value. Numbers compare by value, whatever their scale. The arrays inside must not be
/// modified. The constructors check for interrupts, so every loop that builds a value can be
/// cancelled, and they enforce [Nesting#JSON].
public sealed interface Json extends Comparable<Json> {

    /// JSON's null, which is a value, unlike SQL's NULL.
    record Null() implements Json {
        public static final Null VALUE = new Null();
    }

    record Bool(boolean value) implements Json {
        public static final Bool TRUE = new Bool(true);
        public static final Bool FALSE = new Bool(false);
    }

    record Numeral(Numeric value) implements Json {
        public Numeral {
            Interrupts.check();
        }
    }

    record Text(String value) implements Json {
        public Text {
            Interrupts.check();
        }
    }

    record Array(JsonEntries entries) implements Json {

        public static final Array EMPTY = new Array(new Json[0]);

        public Array(Json[] elements) {
            this(parsed(elements, Nesting.JSON.check(depthAround(elements))));
        }

        /// Returns an array of any depth, for a reader that has counted the levels or reads
        /// storage.
        public static Array unlimited(Json[] elements) {
            return new Array(parsed(elements, depthAround(elements)));
        }

        private static JsonEntries parsed(Json[] elements, int depth) {
            return new JsonEntries.Parsed(JsonEntries.Parsed.NO_KEYS, elements, depth);
        }

        @Override
        public int depth() {
            return entries.depth();
        }

        @Override
        public @Nullable BinaryJson binary() {
            return entries instanceof BinaryJson binary ? binary : null;
        }

        /// Returns all elements, which may decode them: see [JsonEntries].
        public Json[] elements() {
            return entries.values();
        }

        public int size() {
            return entries.size();
        }

        public Json get(int index) {
            return entries.get(index);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Array array && compareInside(this, array, Collator.C) == 0;
        }

        @Override
        public int hashCode() {
            Interrupts.check();
            return Arrays.hashCode(elements());
        }
    }

    /// A JSON object: unique keys in the order of [#compareKeys], and their values.
    record Members(JsonEntries entries) implements Json {
        public static final Members EMPTY = new Members(new String[0], new Json[0]);

        public Members(String[] keys, Json[] values) {
            this(new JsonEntries.Parsed(keys, values, Nesting.JSON.check(depthAround(values))));
        }

        /// Returns an object of any depth, as [Array#unlimited] does.
        public static Members unlimited(String[] keys, Json[] values) {
            return new Members(new JsonEntries.Parsed(keys, values, depthAround(values)));
        }

        @Override
        public int depth() {
            return entries.depth();
        }

        @Override
        public @Nullable BinaryJson binary() {
            return entries instanceof BinaryJson binary ? binary : null;
        }

        /// Returns all keys, which may decode them: see [JsonEntries].
        public String[] keys() {
            return entries.keys();
        }

        public Json[] values() {
            return entries.values();
        }

        public int size() {
            return entries.size();
        }

        public @Nullable Json get(String key) {
            return entries.get(key);
        }

        /// Returns the key's index, or `-1 - insertionPoint` if the key is absent.
        public int indexOf(String key) {
            return Arrays.binarySearch(keys(), key, Json::compareKeys);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Members o && compareInside(this, o, Collator.C) == 0;
        }

        @Override
        public int hashCode() {
            Interrupts.check();
            return Arrays.hashCode(keys()) * 31 + Arrays.hashCode(values());
        }
    }

    /// Returns how many containers nest in this value, itself included.
    default int depth() {
        return 0;
    }

    /// Returns the binary form of a container that was read from it, or else null.
    default @Nullable BinaryJson binary() {
        return null;
    }

    private static int depthAround(Json[] parts) {
        Interrupts.check();
        int deepest = 0;
        for (var part : parts) {
            deepest = Math.max(deepest, part.depth());
        }
        return deepest + 1;
    }

    static Bool of(boolean value) {
        return value ? Bool.TRUE : Bool.FALSE;
    }

    static Numeral of(long value) {
        return new Numeral(Numeric.of(value));
    }

    /// Orders object keys by their length in UTF-8, then bytewise.
    static int compareKeys(String a, String b) {
        int order = Texts.byteLength(a) - Texts.byteLength(b);
        return order != 0 ? order : Texts.compare(a, b);
    }

    default boolean isScalar() {
        return !(this instanceof Array) && !(this instanceof Members);
    }

    /// Orders as jsonb does: null, strings, numbers, booleans, arrays, objects. Containers compare
    /// by size first. At the top level an empty array sorts before everything.
    @Override
    default int compareTo(Json other) {
        return compareTo(other, Collator.C);
    }

    default int compareTo(Json other, Collator collator) {
        boolean isArray = this instanceof Array;
        boolean isOtherArray = other instanceof Array;
        if (isArray != isOtherArray && !isMembers(this) && !isMembers(other)) {
            int size = isArray ? ((Array) this).size() : 1;
            int otherSize = other instanceof Array a ? a.size() : 1;
            return size != otherSize ? Integer.compare(size, otherSize) : isArray ? 1 : -1;
        }
        return compareInside(this, other, collator);
    }

    private static boolean isMembers(Json value) {
        return value instanceof Members;
    }

    private int rank() {
        return switch (this) {
            case Null _ -> 0;
            case Text _ -> 1;
            case Numeral _ -> 2;
            case Bool _ -> 3;
            case Array _ -> 4;
            case Members _ -> 5;
        };
    }

    private static int compareInside(Json one, Json other, Collator collator) {
        Interrupts.check();
        var binary = one.binary();
        var otherBinary = other.binary();
        if (binary != null && otherBinary != null) {
            return binary.compareTo(otherBinary, collator);
        }
        return switch (one) {
            case Text a when other instanceof Text b -> collator.compare(a.value, b.value);
            case Numeral a when other instanceof Numeral b -> a.value.compareTo(b.value);
            case Bool a when other instanceof Bool b -> Boolean.compare(a.value, b.value);
            case Array a when other instanceof Array b -> compare(a, b, collator);
            case Members a when other instanceof Members b -> compare(a, b, collator);
            default -> Integer.compare(one.rank(), other.rank());
        };
    }

    private static int compare(Array a, Array b, Collator collator) {
        int order = Integer.compare(a.size(), b.size());
        var others = b.entries.iterator();
        for (var elements = a.entries.iterator(); order == 0 && elements.hasNext(); ) {
            order = compareInside(elements.next(), others.next(), collator);
        }
        return order;
    }

    private static int compare(Members a, Members b, Collator collator) {
        int order = Integer.compare(a.size(), b.size());
        if (order != 0) {
            return order;
        }
        var keys = a.keys();
        var otherKeys = b.keys();
        var values = a.entries.iterator();
        var others = b.entries.iterator();
        for (int i = 0; order == 0 && i < keys.length; i++) {
            order = collator.compare(keys[i], otherKeys[i]);
            if (order == 0) {
                order = compareInside(values.next(), others.next(), collator);
            }
        }
        return order;
    }

    /// Returns the name of the type, as `jsonb_typeof` does.
    default String typeName() {
        return switch (this) {
            case Null _ -> "null";
            case Bool _ -> "boolean";
            case Numeral _ -> "number";
            case Text _ -> "string";
            case Array _ -> "array";
            case Members _ -> "object";
        };
    }
}
