package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;

/// The text of COMMENT ON. See [CatalogView#comment].
public record Comment(int catalog, int object, int column, String text) implements CatalogObject {

    @Override
    public Key key() {
        return key(catalog, object, column);
    }

    static Key key(int catalog, int object, int column) {
        return CatalogKeys.object(
                CatalogPrefix.COMMENT, catalog, toStored(catalog, object), column);
    }

    /// Returns the object's number in stored keys and values. Only an extension's differs from its
    /// oid.
    static int toStored(int catalog, int object) {
        return catalog == BuiltInObjects.CLASS_EXTENSION ? Extension.toStored(object) : object;
    }

    static Comment fromStored(int catalog, int number, int column, String text) {
        int object =
                catalog == BuiltInObjects.CLASS_EXTENSION ? Extension.fromStored(number) : number;
        return new Comment(catalog, object, column, text);
    }
}
