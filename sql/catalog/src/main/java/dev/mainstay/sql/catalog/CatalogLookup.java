package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.CatalogContents.Name;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import org.jspecify.annotations.Nullable;

/// The ways to look up objects by a key, which [CatalogReads] records and repeats.
enum CatalogLookup {
    OBJECT,
    MENTIONING,
    RELATION,
    RELATION_BY_NAME,
    RELATION_GROUP,
    RELATION_MAGNITUDE,
    INDEX,
    INDEX_BY_NAME,
    REFERENCING,
    CHILDREN,
    TYPE,
    TYPE_BY_NAME,
    ROUTINE,
    ROUTINES_BY_NAME,
    SCHEMA,
    SCHEMA_BY_NAME,
    SCHEMA_MAGNITUDE,
    ROLE,
    ROLE_BY_NAME,
    IS_INITIAL;

    /// The set of all kinds of objects. A set of kinds has one bit for each [CatalogPrefix].
    static final int ALL_KINDS = (1 << CatalogContents.KINDS) - 1;

    /// The kinds of objects that define types.
    static final int TYPE_KINDS =
            kind(CatalogPrefix.TYPE) | kind(CatalogPrefix.RELATION) | kind(CatalogPrefix.EXTENSION);

    /// Returns the set that has only this kind of object.
    static int kind(byte prefix) {
        return 1 << (prefix - CatalogPrefix.FIRST_OBJECT);
    }

    /// Returns the kinds of objects on which the answer for a key depends.
    int kinds(Object key) {
        return switch (this) {
            case OBJECT -> kind(((Key) key).bytes()[1]);
            case MENTIONING -> ALL_KINDS;
            case RELATION,
                    RELATION_BY_NAME,
                    RELATION_GROUP,
                    RELATION_MAGNITUDE,
                    INDEX,
                    INDEX_BY_NAME,
                    REFERENCING,
                    CHILDREN ->
                    kind(CatalogPrefix.RELATION);
            case TYPE, TYPE_BY_NAME -> TYPE_KINDS;
            case ROUTINE, ROUTINES_BY_NAME -> kind(CatalogPrefix.ROUTINE);
            case SCHEMA, SCHEMA_BY_NAME, SCHEMA_MAGNITUDE -> kind(CatalogPrefix.SCHEMA);
            case ROLE, ROLE_BY_NAME -> kind(CatalogPrefix.ROLE);
            case IS_INITIAL -> kind(CatalogPrefix.CTYPE_MARK);
        };
    }

    /// Returns the objects from which the answer for a key is made, or null if there are none.
    @Nullable Object answer(CatalogContents in, Object key) {
        return switch (this) {
            case OBJECT -> in.objects.get((Key) key);
            case MENTIONING -> CatalogContents.listed(in.mentioning, (int) key, "");
            case RELATION -> in.relations.get((Integer) key);
            case RELATION_BY_NAME -> in.relationNames.get((Name) key);
            case RELATION_GROUP -> in.relationGroup((int) key);
            case RELATION_MAGNITUDE -> Integer.highestOneBit(in.relations.values().size());
            case INDEX -> in.indexes.get((Integer) key);
            case INDEX_BY_NAME -> in.indexNames.get((Name) key);
            case REFERENCING -> CatalogContents.listed(in.referencing, (int) key, "");
            case CHILDREN -> CatalogContents.listed(in.children, (int) key, "");
            case TYPE -> in.types.definitions(in.types.of((int) key));
            case TYPE_BY_NAME ->
                    in.types.definitions(
                            in.types.of(((Name) key).namespace(), ((Name) key).name()));
            case ROUTINE -> in.routines.get((Integer) key);
            case ROUTINES_BY_NAME -> CatalogContents.listed(in.routineNames, 0, (String) key);
            case SCHEMA -> in.namespaces.get((Integer) key);
            case SCHEMA_BY_NAME -> in.namespaceNames.get((String) key);
            case SCHEMA_MAGNITUDE -> Integer.highestOneBit(in.namespaces.values().size());
            case ROLE -> in.roles.get((Integer) key);
            case ROLE_BY_NAME -> in.roleNames.get((String) key);
            case IS_INITIAL -> in.isInitial();
        };
    }
}
