/// Tests of who may do what on a whole node.
@NullMarked
package dev.mainstay.server.node.access;

import org.jspecify.annotations.NullMarked;
