/// Tests of the whole engine, from text to answer.
@NullMarked
package dev.mainstay.sql;

import org.jspecify.annotations.NullMarked;
