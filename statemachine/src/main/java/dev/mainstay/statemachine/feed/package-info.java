/// Streams committed changes in log order, for watches and other subscribers. Start at [Feed] and
/// [ChangeFeed].
///
/// The apply thread publishes and never waits for a reader. Every reader has its own cursor.
@NullMarked
package dev.mainstay.statemachine.feed;

import org.jspecify.annotations.NullMarked;
