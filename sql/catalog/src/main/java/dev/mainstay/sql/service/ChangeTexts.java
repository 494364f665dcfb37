package dev.mainstay.sql.service;

import dev.mainstay.sql.service.Cluster.Change;
import java.util.List;

/// Describes changes of stored rows as readable text.
public interface ChangeTexts {

    /// Returns texts such as `public.t (1,abc)` or `deleted from public.t (1,abc)`. Omits tables
    /// that the user may not read or that were dropped.
    List<String> describe(List<Change> changes);
}
