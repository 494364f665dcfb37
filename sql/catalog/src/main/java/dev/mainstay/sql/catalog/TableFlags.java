package dev.mainstay.sql.catalog;

import java.util.List;

/// The states of a relation that few relations have.
///
/// @param disabledKeys the foreign keys from and to the table that its writers skip, after DISABLE
///   TRIGGER ALL
/// @param clusteredIndex the index of CLUSTER ON, or 0. It is only shown, and kept for dumps
/// @param hasShortValues whether stored values of the row type may lack its last columns
public record TableFlags(List<Integer> disabledKeys, int clusteredIndex, boolean hasShortValues) {

    public static final TableFlags NONE = new TableFlags(List.of(), 0, false);

    public TableFlags withDisabledKeys(List<Integer> keys) {
        return new TableFlags(List.copyOf(keys), clusteredIndex, hasShortValues);
    }

    public TableFlags withClusteredIndex(int index) {
        return new TableFlags(disabledKeys, index, hasShortValues);
    }

    public TableFlags withShortValues() {
        return new TableFlags(disabledKeys, clusteredIndex, true);
    }

    static void write(CatalogFieldWriter to, TableFlags flags) {
        to.numbers(flags.disabledKeys).number(flags.clusteredIndex).flag(flags.hasShortValues);
    }

    static TableFlags read(CatalogFieldReader from) {
        return new TableFlags(from.numbers(), from.number(), from.flag());
    }
}
