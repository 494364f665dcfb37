/// The system views that show the sessions of this node and of the other members. [SessionViews]
/// builds most rows and answers the requests of other members. [LockView], [ProgressViews] and
/// [JobView] build the rows about locks, running commands and background jobs.
@NullMarked
package dev.mainstay.sql.session.monitor;

import org.jspecify.annotations.NullMarked;
