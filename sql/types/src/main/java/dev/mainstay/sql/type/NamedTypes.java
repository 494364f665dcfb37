package dev.mainstay.sql.type;

import java.util.AbstractList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The types of a row's fields, together with the fields' names. A [PgRecord] carries this list
/// where JSON output needs the names; elsewhere a plain list of types is enough.
public final class NamedTypes extends AbstractList<PgType> {

    private final List<String> names;
    private final List<PgType> types;
    private final List<Integer> typmods;

    /// The oids of the fields' collations; empty if they are those of the types.
    private final List<Integer> collations;

    private NamedTypes(
            List<String> names,
            List<PgType> types,
            List<Integer> typmods,
            List<Integer> collations) {
        this.collations = collations;
        this.names = names;
        this.types = types;
        this.typmods = typmods;
    }

    /// Creates the list for fields without type modifiers.
    public static NamedTypes of(List<String> names, List<PgType> types) {
        return of(names, types, Collections.nCopies(types.size(), -1));
    }

    public static NamedTypes of(List<String> names, List<PgType> types, List<Integer> typmods) {
        if (names.size() != types.size()) {
            throw new IllegalArgumentException(names + " do not name " + types.size() + " fields");
        }
        return new NamedTypes(
                List.copyOf(names), List.copyOf(types), List.copyOf(typmods), List.of());
    }

    public NamedTypes withCollations(List<Integer> oids) {
        return oids.stream().allMatch(oid -> oid == 0)
                ? this
                : new NamedTypes(names, types, typmods, List.copyOf(oids));
    }

    /// Returns a field's collation, or 0 for that of its type.
    public int collation(int index) {
        return collations.isEmpty() ? 0 : collations.get(index);
    }

    /// Returns a field's type modifier, or -1 if it has none or the row's creator did not know it.
    public int typmod(int index) {
        return typmods.get(index);
    }

    public List<String> names() {
        return names;
    }

    @Override
    public PgType get(int index) {
        return types.get(index);
    }

    @Override
    public int size() {
        return types.size();
    }

    /// Unlike plain lists, two lists differ if their names or typmods do.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NamedTypes n
                && names.equals(n.names)
                && types.equals(n.types)
                && typmods.equals(n.typmods)
                && collations.equals(n.collations);
    }

    @Override
    public int hashCode() {
        return names.hashCode() * 31 + types.hashCode();
    }
}
