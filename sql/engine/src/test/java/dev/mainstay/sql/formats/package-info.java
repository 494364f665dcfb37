/// Tests of the SQL data that earlier releases stored.
@NullMarked
package dev.mainstay.sql.formats;

import org.jspecify.annotations.NullMarked;
