package dev.mainstay.sql.service;

import dev.mainstay.sql.service.Cluster.Change;
import java.util.List;

/// Changes of stored rows in words, for people. A service: see [dev.mainstay.sql.function.Env].
public interface ChangeTexts {

    /// Such as `public.t (1,abc)`, or `deleted from public.t (1,abc)`. Without those that the
    /// session's user may not read, and those of tables that are gone.
    List<String> describe(List<Change> changes);
}
