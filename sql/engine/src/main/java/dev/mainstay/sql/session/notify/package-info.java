/// Carries each [Notification] to the sessions of this node that listen. [NotificationBroadcast]
/// reads committed notifications from the change feed, [NotificationHub] hands them to the
/// listeners, and a [NotificationQueue] holds those that one session has not sent yet.
@NullMarked
package dev.mainstay.sql.session.notify;

import org.jspecify.annotations.NullMarked;
