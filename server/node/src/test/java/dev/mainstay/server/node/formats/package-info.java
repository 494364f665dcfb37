/// Tests of whole nodes on the data that earlier releases stored.
@NullMarked
package dev.mainstay.server.node.formats;

import org.jspecify.annotations.NullMarked;
