/// Connects one group's log to its store on this node. Start at [GroupStateMachine]. [Epochs] names
/// the history of the state, [ArchiveFork] its place in the archive, and [SettingCache] caches what
/// its settings say.
///
/// Threads: the apply thread is the only writer of the state; everything else reads.
@NullMarked
package dev.mainstay.server.group;

import org.jspecify.annotations.NullMarked;
