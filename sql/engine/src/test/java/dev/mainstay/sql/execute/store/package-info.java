@NullMarked
package dev.mainstay.sql.execute.store;

import org.jspecify.annotations.NullMarked;
