package dev.mainstay.sql.type;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Interrupts;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A row as a value. `types` are those of the fields, which the value carries because `record` does
/// not say them; `typeOid` is the composite type's, or that of `record`.
public record PgRecord(int typeOid, List<PgType> types, @Nullable Object[] fields) {

    /// Every loop that makes such values can be interrupted here.
    public PgRecord {
        Interrupts.check();
    }

    /// What the fields are called; empty if the value does not know.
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
        return other instanceof PgRecord r
                && typeOid == r.typeOid
                && Arrays.equals(fields, r.fields);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(fields);
    }
}
