package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.catalog.RoleSettings;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.setting.Setting;
import dev.mainstay.sql.setting.SettingList;
import dev.mainstay.sql.setting.SettingRules;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Zone;
import dev.mainstay.sql.type.calendar.Abbreviations;
import dev.mainstay.sql.type.calendar.Zones;
import dev.mainstay.sql.type.time.Timestamps;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The relations about the session and the node: settings, time zones, and those that `ServerRows`
/// supplies.
final class ServerTables {

    private static final Map<String, Seed.Row> SETTINGS = settingRows();

    /// The counters that are truly 0: those of PostgreSQL's buffers and their writers, the times
    /// that are 0 while their tracking is off, and checksum failures, which end the node. Monitors
    /// drop a whole row if one of them is NULL. A counter of anything that does happen is NULL
    /// unless the session supplies it.
    private static final Pattern NEVER_HAPPENS =
            Pattern.compile(
                    "((shared|local)_)?blks_.*|buffers_.*|maxwritten_clean|checkpoints?_.*"
                            + "|wal_fpi|wal_buffers_full|.*(blk_read|blk_write|_plan)_time|plans"
                            + "|wal_(write|sync)_time|checksum_failures");

    private ServerTables() {}

    private static Map<String, Seed.Row> settingRows() {
        var rows = new HashMap<String, Seed.Row>();
        SettingList.seedRows().forEach(row -> rows.put(row.text("name"), row));
        return rows;
    }

    static void settings(SystemScan request) {
        var session = request.env().session().backend();
        for (var setting : session.settings()) {
            var name = setting.name();
            if (!request.wants(1, name)) {
                continue;
            }
            var own = session.rawSetting(name);
            var value = own == null ? setting.initial() : own;
            var seed = SETTINGS.get(name);
            int extension = seed == null ? 0 : ExtensionMembers.extension(seed);
            if (extension != 0 && request.catalog().extension(extension) == null) {
                continue;
            }
            boolean isOfNode =
                    setting.context() == Setting.Context.POSTMASTER
                            || name.startsWith("ssl")
                            || name.equals("max_connections");
            var source = session.settingSource(name);
            if (source == null) {
                source =
                        value.equals(setting.initial())
                                ? "default"
                                : isOfNode ? "configuration file" : "session";
            }
            var reset = session.settingAfterReset(name);
            request.add(
                    new SystemRowBuilder(17)
                            .text(name)
                            .text(value)
                            .text(setting.unit())
                            .text(setting.category())
                            .text(setting.description())
                            .text(setting.extra())
                            .text(setting.context().label())
                            .text(setting.kind().name().toLowerCase(Locale.ROOT))
                            .text(source)
                            .text(seed == null ? null : seed.optional("min_val"))
                            .text(seed == null ? null : seed.optional("max_val"))
                            .textArray(setting.choices())
                            .text(setting.boot())
                            .text(isOfNode ? value : reset == null ? setting.initial() : reset)
                            .nulls(2)
                            .flag(false));
        }
    }

    /// Produces `pg_file_settings`: the values of ALTER SYSTEM, which no file holds. The name of a
    /// value for one member ends with `@` and the member's name.
    static void systemSettings(SystemScan request) {
        int number = 0;
        for (var stored : RoleSettings.stored(request.catalog(), RoleSettings.SYSTEM).entrySet()) {
            var name = stored.getKey().replaceFirst(RoleSettings.ON_MEMBER + ".*", "");
            boolean applies = SettingRules.systemValue(name, stored.getValue()) != null;
            request.add(
                    new SystemRowBuilder(7)
                            .nulls(2)
                            .int4(++number)
                            .text(stored.getKey())
                            .text(stored.getValue())
                            .flag(applies)
                            .text(applies ? null : "setting could not be applied"));
        }
    }

    static void timeZones(SystemScan request) {
        long now = Timestamps.unixSeconds(request.env().statementMicros());
        for (var name : Zones.names()) {
            var zone = Zones.find(name);
            if (zone != null) {
                var span = zone.at(now);
                request.add(
                        offset(new SystemRowBuilder(4).text(name).text(span.abbreviation()), span));
            }
        }
    }

    static void timeZoneAbbreviations(SystemScan request) {
        long now = Timestamps.unixSeconds(request.env().statementMicros());
        for (var abbreviation : Abbreviations.all()) {
            var name = abbreviation.name().toUpperCase(Locale.ROOT);
            request.add(offset(new SystemRowBuilder(3).text(name), abbreviation.at(now)));
        }
    }

    private static SystemRowBuilder offset(SystemRowBuilder cells, Zone.Span span) {
        return cells.value(new Interval(0, 0, span.offset() * Timestamps.SECOND))
                .flag(span.isDst());
    }

    /// Returns a relation whose rows the node or the session supplies.
    static SystemScan.Table served(String relation) {
        return request -> {
            var server = request.env().session().serverRows();
            int dot = relation.indexOf('.');
            var table =
                    request.catalog()
                            .relation(
                                    dot < 0 ? BuiltInObjects.PG_CATALOG : BuiltInObjects.HA,
                                    relation.substring(dot + 1));
            if (table == null) {
                return;
            }
            var columns = Shape18.computedColumns(table);
            for (var values : server.rows(relation)) {
                @Nullable Object[] row = new @Nullable Object[columns.size()];
                for (int i = 0; i < row.length; i++) {
                    var column = columns.get(i);
                    var value = values.get(column.name());
                    boolean isZero =
                            value == null
                                    && hasCounters(relation, values.get("queryid") != null)
                                    && NEVER_HAPPENS.matcher(column.name()).matches();
                    row[i] = isZero ? zero(column.type()) : value;
                }
                request.rows().accept(row);
            }
        };
    }

    /// Returns whether a relation's row has counters, and is not hidden from the user.
    private static boolean hasCounters(String relation, boolean isOfStatement) {
        return switch (relation) {
            case "pg_stat_bgwriter", "pg_stat_database", "pg_stat_wal" -> true;
            case "ha.pg_stat_statements", "ha.stat_statements" -> isOfStatement;
            default -> false;
        };
    }

    private static @Nullable Object zero(int type) {
        return switch (type) {
            case Oids.INT8 -> 0L;
            case Oids.FLOAT8 -> 0.0;
            case Oids.NUMERIC -> Numeric.of(0);
            default -> null;
        };
    }
}
