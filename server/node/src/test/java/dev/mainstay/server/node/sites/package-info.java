/// Tests of the archive, cascading replicas and the second site, on whole nodes.
@NullMarked
package dev.mainstay.server.node.sites;

import org.jspecify.annotations.NullMarked;
