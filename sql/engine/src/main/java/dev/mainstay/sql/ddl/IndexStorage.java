package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.KeyVersions;
import dev.mainstay.sql.row.KeyDecoder;

/// Chooses the storage number and the form of the entries of an index that is to be built.
public final class IndexStorage {

    private IndexStorage() {}

    /// Returns the index with an empty storage, whose entries will have the newest form.
    public static Index withNew(Index index, int number, DdlStatement ddl) {
        return index.withStorage(number)
                .withHasRecords(index.isComputed())
                .withStoredFrom(storedFrom(index, ddl));
    }

    private static int storedFrom(Index index, DdlStatement ddl) {
        if (index.included().isEmpty() || !index.isBtree() || index.holdsRows()) {
            return 0;
        }
        return 1
                + (int)
                        index.parts().stream()
                                .takeWhile(part ->
                                        KeyDecoder.of(
                                                        part.collator()
                                                                .applyTo(
                                                                        ddl.view()
                                                                                .requireBaseType(
                                                                                        part
                                                                                                .type())),
                                                        part.keyVersion())
                                                != null)
                                .count();
    }

    /// Returns the index with the newest key version in its outdated columns, under the same
    /// storage number.
    public static Index updated(Index index, DdlStatement ddl) {
        var parts =
                index.parts().stream()
                        .map(part ->
                                KeyVersions.isOutdated(part, ddl.view())
                                        ? part.renewed(KeyVersions.NEWEST)
                                        : part)
                        .toList();
        return index.withParts(parts).withIsReady(true).withIsValid(true);
    }

    /// Returns the index under a new storage number, so that its entries must be rebuilt.
    public static Index renumbered(Index index, DdlStatement ddl) {
        return withNew(updated(index, ddl), ddl.newOid(), ddl);
    }
}
