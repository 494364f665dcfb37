package dev.mainstay.sql.type;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Interrupts;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A composite value. It carries its fields' `types`, because the type `record` does not define
/// them. `typeOid` is the oid of the composite type or of `record`.
///
/// @param depth how many rows and arrays nest in the row, itself included
public record PgRecord(int typeOid, List<PgType> types, @Nullable Object[] fields, int depth) {

    /// Checks for interrupts, so every loop that builds rows can be cancelled.
    public PgRecord {
        Interrupts.check();
    }

    public PgRecord(int typeOid, List<PgType> types, @Nullable Object[] fields) {
        this(typeOid, types, fields, Nesting.ROW.check(depthAround(fields)));
    }

    /// Returns a row of any depth, for a reader of storage.
    public static PgRecord unlimited(int typeOid, List<PgType> types, @Nullable Object[] fields) {
        return new PgRecord(typeOid, types, fields, depthAround(fields));
    }

    /// Returns how many rows and arrays nest in any value, itself included.
    public static int depthOf(@Nullable Object value) {
        if (value instanceof PgArray array) {
            return switch (array.elementType().category()) {
                case ARRAY, COMPOSITE, PSEUDO -> depthAround(array.elements());
                default -> 1;
            };
        }
        return value instanceof PgRecord row ? row.depth : 0;
    }

    private static int depthAround(@Nullable Object[] parts) {
        Interrupts.check();
        int deepest = 0;
        for (var part : parts) {
            deepest = Math.max(deepest, depthOf(part));
        }
        return deepest + 1;
    }

    /// Returns the fields' names, or an empty list if the value does not carry them.
    public List<String> names() {
        return types instanceof NamedTypes named ? named.names() : List.of();
    }

    /// Whether a field stands for a dropped column: it has the type void, and is null. Only an
    /// anonymous row can hold the result of a function that returns void.
    public boolean isDropped(int field) {
        return types.get(field).oid() == Oids.VOID
                && (typeOid != Oids.RECORD || fields[field] == null);
    }

    /// Returns the row as SQL sees it, for comparing, hashing and testing for NULL. The positions
    /// of its fields are no longer those of the type's columns.
    public PgRecord withoutDropped() {
        int first = 0;
        while (first < fields.length && !isDropped(first)) {
            first++;
        }
        if (first == fields.length) {
            return this;
        }
        var keptTypes = new CheckedList<PgType>();
        var kept = new CheckedList<@Nullable Object>();
        for (int i = 0; i < fields.length; i++) {
            if (!isDropped(i)) {
                keptTypes.add(types.get(i));
                kept.add(fields[i]);
            }
        }
        return new PgRecord(typeOid, keptTypes, kept.toArray(), depth);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        Interrupts.check();
        return other instanceof PgRecord r
                && typeOid == r.typeOid
                && Arrays.equals(fields, r.fields);
    }

    @Override
    public int hashCode() {
        Interrupts.check();
        return Arrays.hashCode(fields);
    }
}
