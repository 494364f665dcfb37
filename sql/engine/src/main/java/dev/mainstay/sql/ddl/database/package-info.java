/// CREATE, ALTER and DROP DATABASE. [DatabaseDdl] runs them, [DatabaseOptions] reads their options,
/// and [DatabaseCopy] copies a template.
@NullMarked
package dev.mainstay.sql.ddl.database;

import org.jspecify.annotations.NullMarked;
