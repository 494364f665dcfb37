/// Opens sessions: [SessionStartup] for a client, and [InternalSession] for the node's own
/// statements.
@NullMarked
package dev.mainstay.sql.session.startup;

import org.jspecify.annotations.NullMarked;
