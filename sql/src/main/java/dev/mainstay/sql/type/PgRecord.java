package dev.mainstay.sql.type;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Interrupts;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A composite value. It carries its fields' `types`, because the type `record` does not define
/// them. `typeOid` is the oid of the composite type or of `record`.
public record PgRecord(int typeOid, List<PgType> types, @Nullable Object[] fields) {

    /// Checks for interrupts, so every loop that builds rows can be cancelled.
    public PgRecord {
        Interrupts.check();
    }

    /// Returns the fields' names, or an empty list if the value does not carry them.
    public List<String> names() {
        return types instanceof NamedTypes named ? named.names() : List.of();
    }

    /// Whether a field stands for a dropped column: it has the type void, and is null.
    public boolean isDropped(int field) {
        return types.get(field).oid() == Oids.VOID;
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
        return new PgRecord(typeOid, keptTypes, kept.toArray());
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
