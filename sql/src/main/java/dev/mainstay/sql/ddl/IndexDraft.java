package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Index.Part;
import dev.mainstay.sql.catalog.KeyVersions;
import dev.mainstay.statemachine.Feature;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A mutable copy of an index, for the statement that creates or changes it.
public final class IndexDraft {

    public final int oid;
    public String name = "";
    public int storage;
    public List<Part> parts = List.of();
    public List<Integer> included = List.of();
    public boolean isUnique;
    public boolean isPrimary;
    public boolean areNullsDistinct = true;
    public @Nullable String predicate;
    public String method = "btree";
    public Map<String, String> options = Map.of();
    public boolean isDeferrable;
    public List<Map<String, String>> classOptions = List.of();
    public List<Integer> exclusionOperators = List.of();
    public boolean isReady = true;
    public boolean isValid = true;
    public boolean hasRecords;

    public IndexDraft(int oid) {
        this.oid = oid;
        this.storage = oid;
    }

    public IndexDraft(Index index) {
        oid = index.oid();
        name = index.name();
        storage = index.storage();
        parts = index.parts();
        included = index.included();
        isUnique = index.isUnique();
        isPrimary = index.isPrimary();
        areNullsDistinct = index.areNullsDistinct();
        predicate = index.predicate();
        method = index.method();
        options = index.options();
        isDeferrable = index.isDeferrable();
        classOptions = index.classOptions();
        exclusionOperators = index.exclusionOperators();
        isReady = index.isReady();
        isValid = index.isValid();
        hasRecords = index.hasRecords();
    }

    /// Gives the index an empty storage, whose entries will have the newest form that every member
    /// can maintain.
    public void useNewStorage(int number, DdlStatement ddl) {
        storage = number;
        hasRecords = ddl.allows(Feature.ENTRY_RECORDS) && build().isComputed();
    }

    public Index build() {
        return as(oid);
    }

    /// Builds the index under another oid.
    public Index as(int other) {
        return new Index(
                other,
                name,
                storage,
                List.copyOf(parts),
                List.copyOf(included),
                isUnique,
                isPrimary,
                areNullsDistinct,
                predicate,
                isReady,
                isValid,
                method,
                options,
                isDeferrable,
                List.copyOf(classOptions),
                List.copyOf(exclusionOperators),
                hasRecords);
    }

    /// Returns the index for a partitioned table, which stores no entries.
    static Index withoutStorage(Index index) {
        var draft = new IndexDraft(index);
        draft.storage = 0;
        return draft.build();
    }

    public static Index named(Index index, String name) {
        var draft = new IndexDraft(index);
        draft.name = name;
        return draft.build();
    }

    /// Returns the index with the newest key version in its outdated columns, under the same
    /// storage number.
    public static Index updated(Index index, DdlStatement ddl) {
        var draft = new IndexDraft(index);
        draft.isReady = true;
        draft.isValid = true;
        draft.parts =
                index.parts().stream()
                        .map(part ->
                                KeyVersions.isOutdated(part, ddl.view())
                                        ? part.renewed(ddl.keyVersion())
                                        : part)
                        .toList();
        return draft.build();
    }

    /// Returns the index under a new storage number, so that its entries must be rebuilt.
    public static Index renumbered(Index index, DdlStatement ddl) {
        var draft = new IndexDraft(updated(index, ddl));
        draft.useNewStorage(ddl.newOid(), ddl);
        return draft.build();
    }
}
