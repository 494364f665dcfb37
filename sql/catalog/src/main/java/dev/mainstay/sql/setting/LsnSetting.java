package dev.mainstay.sql.setting;

import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;

/// Parses and prints settings that hold a pg_lsn. The empty string stands for 0.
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
