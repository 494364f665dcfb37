package dev.mainstay.sql.service;

import dev.mainstay.sql.catalog.ObjectAddress;

/// Describes catalog objects as text, like `pg_describe_object()`.
public interface ObjectDescriber {

    /// Returns a text such as `column id of table orders`.
    String describe(ObjectAddress object);
}
