@NullMarked
package dev.mainstay.sql.execute.node;

import org.jspecify.annotations.NullMarked;
