package dev.mainstay.sql.service;

import dev.mainstay.sql.catalog.ObjectAddress;

/// Objects in words.
public interface ObjectDescriber {

    /// As `column id of table orders`.
    String describe(ObjectAddress object);
}
