package dev.mainstay.sql.system;

import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Arrays of `aclitem`, whose values are texts.
final class AclItems {

    private AclItems() {}

    static @Nullable PgArray array(@Nullable List<String> texts) {
        return texts == null ? null : SystemRowBuilder.array(Oids.ACLITEM, texts, text -> text);
    }

    /// What every system relation has: all may read it.
    static PgArray system() {
        return SystemRowBuilder.array(
                Oids.ACLITEM, List.of("postgres=arwdDxt/postgres", "=r/postgres"), text -> text);
    }
}
