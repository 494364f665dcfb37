package dev.mainstay.sql.execute.store;

/// The byte before a value in a temporary file.
final class SpillTag {

    static final int NULL = 0;
    static final int TRUE = 1;
    static final int FALSE = 2;
    static final int SHORT = 3;
    static final int INT = 4;
    static final int LONG = 5;
    static final int FLOAT = 6;
    static final int DOUBLE = 7;
    static final int TEXT = 8;
    static final int BYTES = 9;
    static final int RAW = 10;
    static final int UUID = 11;
    static final int INTERVAL = 12;
    static final int TIMETZ = 13;
    static final int ARRAY = 14;
    static final int ROW = 15;

    /// The stored form of the type's codec.
    static final int CODED = 16;

    /// An object that stays on the heap, by its number.
    static final int INTERNED = 17;

    static final int ROW_ID = 18;
    static final int RANGE = 19;
    static final int MULTIRANGE = 20;

    /// A numeric whose digits fit a `long`, and its scale.
    static final int SMALL_NUMERIC = 21;

    /// A plain array of values, such as the state of a partial aggregate.
    static final int TUPLE = 22;

    static final int INFINITE_INTERVAL = 23;

    private SpillTag() {}
}
