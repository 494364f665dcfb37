/// What a session knows of its client, and sends to it: [Login], [SessionClient], [AuditedChange].
/// The node's own statements have a [DiscardingClient].
@NullMarked
package dev.mainstay.sql.session.client;

import org.jspecify.annotations.NullMarked;
