package dev.mainstay.sql.subscription;

import java.util.List;

/// A table as the publisher describes it, like PostgreSQL's `LogicalRepRelation`.
///
/// A row of the table is an array with a value for each of `columns`: a `String` in text format, a
/// `byte[]` in binary format, null, or [#UNCHANGED].
///
/// @param isIdentityFull whether UPDATE and DELETE send the whole old row
public record RemoteRelation(
        String schema, String name, boolean isIdentityFull, List<Column> columns) {
    /// Stands for a large value that an UPDATE has not changed, and that is therefore not sent.
    public static final Object UNCHANGED = new Object();

    /// @param type the oid at the publisher
    /// @param isKey whether the column is part of the replica identity
    public record Column(String name, int type, boolean isKey) {}

    public RemoteRelation {
        columns = List.copyOf(columns);
    }

    /// Returns the name as error messages show it.
    public String text() {
        return schema + "." + name;
    }
}
