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

    record Array(Json[] elements, int depth) implements Json {

        public static final Array EMPTY = new Array(new Json[0]);

        public Array {
            Interrupts.check();
        }

        public Array(Json[] elements) {
            this(elements, Nesting.JSON.check(depthAround(elements)));
        }

        /// Returns an array of any depth, for a reader that has counted the levels or reads
        /// storage.
        public static Array unlimited(Json[] elements) {
            return new Array(elements, depthAround(elements));
        }

        public int size() {
            return elements.length;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            Interrupts.check();
            return other instanceof Array a && Arrays.equals(elements, a.elements);
        }

        @Override
        public int hashCode() {
            Interrupts.check();
            return Arrays.hashCode(elements);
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

        public String[] keys() {
            return entries.keys();
        }

        public Json[] values() {
            return entries.values();
        }

        public int size() {
            return keys().length;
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
            Interrupts.check();
            return other instanceof Members o
                    && Arrays.equals(keys(), o.keys())
                    && Arrays.equals(values(), o.values());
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
        return compareInside(other, collator);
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

    private int compareInside(Json other, Collator collator) {
        Interrupts.check();
        return switch (this) {
            case Text a when other instanceof Text b -> collator.compare(a.value, b.value);
            case Numeral a when other instanceof Numeral b -> a.value.compareTo(b.value);
            case Bool a when other instanceof Bool b -> Boolean.compare(a.value, b.value);
            case Array a when other instanceof Array b -> compare(a, b, collator);
            case Members a when other instanceof Members b -> compare(a, b, collator);
            default -> Integer.compare(rank(), other.rank());
        };
    }

    private static int compare(Array a, Array b, Collator collator) {
        int order = Integer.compare(a.size(), b.size());
        for (int i = 0; order == 0 && i < a.size(); i++) {
            order = a.elements[i].compareInside(b.elements[i], collator);
        }
        return order;
    }

    private static int compare(Members a, Members b, Collator collator) {
        int order = Integer.compare(a.size(), b.size());
        for (int i = 0; order == 0 && i < a.size(); i++) {
            order = collator.compare(a.keys()[i], b.keys()[i]);
            if (order == 0) {
                order = a.values()[i].compareInside(b.values()[i], collator);
            }
        }
        return order;
    }
}
