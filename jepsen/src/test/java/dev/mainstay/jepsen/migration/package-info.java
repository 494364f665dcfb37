/// Tests schema migrations from outside, under an application that keeps running.
@NullMarked
package dev.mainstay.jepsen.migration;

import org.jspecify.annotations.NullMarked;
