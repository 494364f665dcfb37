package dev.mainstay.server.cli.start;

import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.cli.terminal.Terminal;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.setting.Setting;
import dev.mainstay.sql.setting.SettingList;
import dev.mainstay.sql.setting.SettingRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Judges the parameters of a container's `postgres -c` before its node starts. Prints `apply` for
/// each parameter that ALTER SYSTEM takes, `holds` for a value that is in force anyway, and `skip`
/// for one that can change neither a result nor a protection. Fails for any other.
@Command(name = "check-parameters", hidden = true, description = "Used by the container image.")
public final class CheckParametersCommand implements Callable<Integer> {

    /// What holds in every container, beside the defaults.
    private static final Set<String> IN_FORCE =
            Set.of("listen_addresses=*", "listen_addresses=0.0.0.0", "ssl=on");

    /// The categories of `pg_settings` that only tune PostgreSQL's processes, files and log.
    private static final Pattern TUNING_CATEGORIES =
            Pattern.compile(
                    "(Autovacuum|Vacuuming|Lock Management|Resource Usage|Statistics"
                            + "|Reporting and Logging|Replication / (Sending Servers|Subscribers)"
                            + "|Write-Ahead Log / (Checkpoints|Settings)).*");

    private static final Pattern TUNING_NAMES =
            Pattern.compile("hot_standby_feedback|unix_socket_.*|pg_stat_statements\\.(max|save)");

    @Parameters(paramLabel = "NAME=VALUE")
    private List<String> parameters = new ArrayList<>();

    @Override
    public Integer call() throws CommandFailure {
        for (var parameter : parameters) {
            var parts = parameter.split("=", 2);
            try {
                Terminal.print(judge(parts[0], parts.length == 2 ? parts[1] : ""));
            } catch (SqlException e) {
                throw refusal(parts[0], String.valueOf(e.getMessage()));
            }
        }
        return 0;
    }

    private static String judge(String name, String value) throws CommandFailure {
        var setting = SettingList.find(name);
        if (setting == null) {
            SettingRules.check(name, value);
            throw refusal(name, "set a custom parameter with ALTER DATABASE or ALTER ROLE");
        }
        if (setting.isSetByAlterSystem()) {
            SettingRules.check(name, value);
            return "apply";
        }
        if (IN_FORCE.contains(name + "=" + value)
                || (!SettingRules.isOfNode(name, Map::of) && setting.initial().equals(value))) {
            return "holds";
        }
        if (onlyTunes(setting)) {
            return "skip";
        }
        throw refusal(name, "Mainstay would not obey it. See docs/containers.md");
    }

    private static boolean onlyTunes(Setting setting) {
        return TUNING_CATEGORIES.matcher(setting.category()).matches()
                || TUNING_NAMES.matcher(setting.name()).matches();
    }

    private static CommandFailure refusal(String name, String why) {
        return new CommandFailure("-c " + name + " is refused: " + why);
    }
}
