@NullMarked
package dev.mainstay.sql.plan;

import org.jspecify.annotations.NullMarked;
