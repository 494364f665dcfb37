/// Large objects, PostgreSQL's `inv_api.c` and `be-fsstubs.c`. An object's owner, grants and pages
/// are keys that a transaction writes like rows, so the catalog does not grow with their number.
///
/// - [LargeObject]: the metadata of one object. [LargeObjectKeys]: where everything is stored.
/// - [LargeObjectReader] reads one state of the store, and [LargeObjectWriter] changes objects.
/// - [LargeObjectAccess] checks privileges.
/// - [LargeObjectFunctions]: the SQL functions. Their descriptors belong to the transaction.
///
/// `DESIGN.md` in this folder has the invariants, and the reasons for them.
@NullMarked
package dev.mainstay.sql.largeobject;

import org.jspecify.annotations.NullMarked;
