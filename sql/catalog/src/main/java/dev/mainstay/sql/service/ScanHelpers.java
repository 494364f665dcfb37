package dev.mainstay.sql.service;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The other members, as helpers of this node's parallel scans. Thread-safe.
public interface ScanHelpers {

    ScanHelpers NONE =
            new ScanHelpers() {
                @Override
                public List<String> members() {
                    return List.of();
                }

                @Override
                public byte @Nullable [] scanRange(String member, byte[] request) {
                    return null;
                }
            };

    /// Returns the names of the other members. Sends no request.
    List<String> members();

    /// Has a member compute one range. Returns null if the member declines, runs another build, or
    /// does not answer in time.
    byte @Nullable [] scanRange(String member, byte[] request);
}
