package dev.mainstay.sql.system;

import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds arrays of `aclitem`, whose values are texts.
final class AclItems {

    private AclItems() {}

    static @Nullable PgArray array(@Nullable List<String> texts) {
        return texts == null ? null : SystemRowBuilder.array(Oids.ACLITEM, texts, text -> text);
    }

    /// Returns the ACL that is shown for every system relation: PUBLIC may read it.
    static PgArray system() {
        return SystemRowBuilder.array(
                Oids.ACLITEM, List.of("postgres=arwdDxt/postgres", "=r/postgres"), text -> text);
    }
}
