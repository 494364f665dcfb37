package dev.mainstay.sql.type;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The operations of one type: text and binary input and output, comparison and hashing. Values are
/// never null here. Codecs are stateless and thread-safe.
///
/// Errors are `SqlException`s with PostgreSQL's SQLSTATE and message, such as 22P02 `invalid input
/// syntax for type integer: "x"`.
public interface Codec {

    /// Parses the text format. Unless `typmod` is -1, the value is fitted to it as in an
    /// assignment.
    Object parse(String text, int typmod, Formats formats);

    String format(Object value, Formats formats);

    /// Parses the binary wire format.
    Object decode(byte[] binary, int typmod);

    /// Parses what a client has sent. Unlike [#decode(byte[], int)], it can look up names, and it
    /// reads text in the client's encoding.
    default Object decode(byte[] binary, int typmod, Formats formats) {
        return decode(binary, typmod);
    }

    byte[] encode(Object value);

    /// Encodes a value for a client. Unlike [#encode(Object)], it can look up names, and it writes
    /// text in the client's encoding.
    default byte[] encode(Object value, Formats formats) {
        return encode(value);
    }

    /// Encodes a value for storage. [#load] can read the result even after an enum label has been
    /// renamed.
    default byte[] store(Object value) {
        return encode(value);
    }

    /// Like [#store], but writes each jsonb in its binary form. [#load] reads both forms.
    default byte[] storeSearchable(Object value) {
        return store(value);
    }

    /// Decodes what [#store] has written, from a part of an array that the result must not keep.
    default Object load(byte[] row, int from, int to) {
        return load(Arrays.copyOfRange(row, from, to));
    }

    /// Decodes what [#store] has written, from an array that the result may keep. Unlike [#decode],
    /// it applies no limit of [Nesting].
    default Object load(byte[] stored) {
        return decode(stored, -1);
    }

    /// Compares as the type's btree operators do. Equal values may differ in their text (`1.0` and
    /// `1.00`).
    int compare(Object a, Object b);

    /// Returns the same hash for all values that [#compare] finds equal. The default suits values
    /// whose `equals` agrees with [#compare].
    default int hash(Object value) {
        return value.hashCode();
    }

    /// Compares with the texts in the values ordered by a collator.
    default int compare(Object a, Object b, Collator collator) {
        return compare(a, b);
    }

    default int hash(Object value, Collator collator) {
        return hash(value);
    }

    default boolean isEqual(@Nullable Object a, @Nullable Object b) {
        if (a == null || b == null) {
            return a == null && b == null;
        }
        return compare(a, b) == 0;
    }
}
