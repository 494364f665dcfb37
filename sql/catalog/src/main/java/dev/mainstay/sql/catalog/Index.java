package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.type.Collator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An index. The primary index of a table holds the rows themselves. A table without a primary key
/// stores its rows under a hidden row number.
///
/// @param storage the number under which entries are stored
/// @param predicate the condition of a partial index, as SQL
/// @param isReady whether writers maintain it; with `isValid`, readers may use it
/// @param isDeferrable whether rows may share a key until it is checked. Each row then has its own
///   entry, and a primary index holds no rows. False for the deferrable keys of old tables, which
///   are checked at once
/// @param classOptions the options of each part's operator class; empty if no part has any
/// @param exclusionOperators the operator of each part if the index enforces an exclusion
///   constraint, else empty
/// @param hasRecords whether the index records the entries that it made for each row
/// @param storedFrom see [#storedColumns]: the position of the first one among the parts and then
///   the included columns, from 1; 0 if the entries store none
/// @param isTemporal whether it enforces a key whose last column is WITHOUT OVERLAPS. That is an
///   exclusion constraint, so `isUnique` is false, and a primary index holds no rows
/// @param awaitsReindex whether it is invalid because its entries are outdated and a rebuild has
///   failed. Unlike an unfinished index, it is part of the schema
@Copyable
public record Index(
        int oid,
        String name,
        int storage,
        List<Part> parts,
        List<Integer> included,
        boolean isUnique,
        boolean isPrimary,
        boolean areNullsDistinct,
        @Nullable String predicate,
        boolean isReady,
        boolean isValid,
        String method,
        Map<String, String> options,
        boolean isDeferrable,
        List<Map<String, String>> classOptions,
        List<Integer> exclusionOperators,
        boolean hasRecords,
        int storedFrom,
        boolean isTemporal,
        boolean awaitsReindex)
        implements IndexBuilder.With {

    private static final Pattern COPY = Pattern.compile("_cc(new|old)\\d*$");

    public Index {
        parts = List.copyOf(parts);
        included = List.copyOf(included);
        classOptions = List.copyOf(classOptions);
        exclusionOperators = List.copyOf(exclusionOperators);
        awaitsReindex &= !isValid;
    }

    /// Returns a new, valid B-tree without name or columns, whose storage number is its oid.
    public static Index of(int oid) {
        return new Index(
                oid, "", oid, List.of(), List.of(), false, false, true, null, true, true, "btree",
                Map.of(), false, List.of(), List.of(), false, 0, false, false);
    }

    /// Returns whether the index has one entry for each row, in the order of its columns. Every
    /// other method has an entry for each token of a row.
    public boolean isBtree() {
        return method.equals("btree");
    }

    /// Returns whether this is the copy that REINDEX CONCURRENTLY builds, before or after the swap.
    public boolean isCopy() {
        return !isValid && isNameOfCopy(name);
    }

    public static boolean isNameOfCopy(String name) {
        return COPY.matcher(name).find();
    }

    public boolean isExclusion() {
        return !exclusionOperators.isEmpty();
    }

    /// Returns the same index under a storage number, marked invalid so that no query uses it.
    Index unusable(int number) {
        return withStorage(number).withIsValid(false);
    }

    /// Returns how many of the first parts are columns of the table.
    public int plainColumns() {
        int count = 0;
        while (count < parts.size() && parts.get(count).column() != 0) {
            count++;
        }
        return count;
    }

    /// Returns the columns whose values an entry may hold beside its key: the included ones, and
    /// those of the parts that cannot be read from the key.
    public List<Integer> storedColumns() {
        return storedFrom == 0 || holdsRows()
                ? List.of()
                : Stream.concat(parts.stream().map(Part::column), included.stream())
                        .skip(storedFrom - 1L)
                        .filter(column -> column != 0)
                        .toList();
    }

    public boolean hasExpressions() {
        return plainColumns() < parts.size();
    }

    public boolean isComputed() {
        return predicate != null || hasExpressions();
    }

    /// Returns whether the index may hold entries of rows that were deleted or changed. Without
    /// records, a writer finds a row's entries by an evaluation that may give another result.
    public boolean mayHaveStaleEntries() {
        return !hasRecords && isComputed();
    }

    /// Returns whether the table's rows are stored under this index's keys.
    public boolean holdsRows() {
        return isPrimary && !isDeferrable && !isTemporal;
    }

    /// Returns the last word of a name that is generated for the index.
    public String constraintLabel(boolean hasConstraint) {
        if (isPrimary) {
            return "pkey";
        }
        return isExclusion() ? "excl" : hasConstraint ? "key" : "idx";
    }

    /// Returns whether SQL calls the index unique, so that its columns can identify a row.
    public boolean isKey() {
        return isUnique || isTemporal;
    }

    /// Returns whether keys are unique at all times, even within a statement.
    public boolean isAlwaysUnique() {
        return isUnique && !isDeferrable;
    }

    /// A key column of an index: an attribute number in `column`, or 0 and SQL in `expression`.
    ///
    /// @param keyVersion the version of the key encoding; it changes only when the index is rebuilt
    /// @param collator the order of the keys, which an operator class such as `text_pattern_ops`
    ///   makes "C" under any `collation`
    @Copyable
    public record Part(
            int column,
            @Nullable String expression,
            int type,
            boolean isDescending,
            boolean areNullsFirst,
            int operatorClass,
            int collation,
            int keyVersion,
            Collator collator)
            implements IndexPartBuilder.With {

        /// Returns the same key for another column number, or another text of its expression.
        public Part withSource(int number, @Nullable String sql) {
            return withColumn(number).withExpression(sql);
        }

        /// Returns the column with the newest forms of its keys.
        public Part renewed(int version) {
            return withKeyVersion(version).withCollator(collator.current());
        }
    }

    /// Describes a btree index of one part that is in no catalog.
    public static Index transientBtree(String name, Part part, boolean isPrimary) {
        return new Index(
                0,
                name,
                0,
                List.of(part),
                List.of(),
                isPrimary,
                isPrimary,
                true,
                null,
                true,
                true,
                "btree",
                Map.of(),
                false,
                List.of(),
                List.of(),
                false,
                0,
                false,
                false);
    }
}
