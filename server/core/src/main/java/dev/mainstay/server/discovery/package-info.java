/// Lets nodes with a list of peers and a shared secret find each other and get certificates. Start
/// at [Discovery].
@NullMarked
package dev.mainstay.server.discovery;

import org.jspecify.annotations.NullMarked;
