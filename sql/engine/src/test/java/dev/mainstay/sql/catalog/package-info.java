/// Tests of the catalog, and [SampleCatalog] for everybody's.
@NullMarked
package dev.mainstay.sql.catalog;

import org.jspecify.annotations.NullMarked;
