/// Tests of parse analysis.
@NullMarked
package dev.mainstay.sql.analyze;

import org.jspecify.annotations.NullMarked;
