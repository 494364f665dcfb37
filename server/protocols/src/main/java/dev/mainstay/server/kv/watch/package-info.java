/// etcd's Watch service, which serves any number of watches from one pass over the feed. Start at
/// [WatchService] and [WatchDispatcher].
///
/// One dispatcher thread reads new revisions and owns all bookkeeping. Older revisions are read on
/// the storage threads ([CatchUpGroup]). Responses are sent from the event loop, by one
/// [WatchSender] per stream. The apply thread only wakes the dispatcher, and nothing here may make
/// it wait.
@NullMarked
package dev.mainstay.server.kv.watch;

import org.jspecify.annotations.NullMarked;
