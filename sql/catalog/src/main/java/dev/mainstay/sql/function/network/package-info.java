/// Functions over network and hardware addresses.
@NullMarked
package dev.mainstay.sql.function.network;

import org.jspecify.annotations.NullMarked;
