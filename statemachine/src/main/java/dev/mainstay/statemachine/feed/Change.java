package dev.mainstay.statemachine.feed;

import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Version;
import org.jspecify.annotations.Nullable;

/// The change of one key by one revision. `now` is null for a deletion. `before` is null for a
/// creation, or if the old version is no longer kept.
public record Change(Key key, @Nullable Version now, @Nullable Version before) {}
