package dev.mainstay.sql.catalog;

/// An object or one of its columns, as `pg_depend` and `pg_describe_object` name it.
///
/// @param catalog the oid of the system catalog that lists the object
/// @param column 0 for the whole object
public record ObjectAddress(int catalog, int object, int column) {}
