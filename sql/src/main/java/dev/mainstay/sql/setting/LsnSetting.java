package dev.mainstay.sql.setting;

import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;

/// A pg_lsn as parameters have it: 0 is written as nothing.
public final class LsnSetting {

    private LsnSetting() {}

    public static long parse(String text) {
        if (text.isEmpty()) {
            return 0;
        }
        return (Long) Types.get(Oids.PG_LSN).codec().parse(text, -1, Formats.DEFAULT);
    }

    public static String show(long position) {
        return position == 0
                ? ""
                : Types.get(Oids.PG_LSN).codec().format(position, Formats.DEFAULT);
    }
}
