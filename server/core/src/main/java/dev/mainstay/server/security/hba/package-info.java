/// Reads `pg_hba.conf`, and finds the rule that applies to a connection.
@NullMarked
package dev.mainstay.server.security.hba;

import org.jspecify.annotations.NullMarked;
