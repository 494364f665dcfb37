import dev.mainstay.client.Mainstay;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;

/// Uses keys and SQL over TLS. The arguments are a gRPC address, a folder of certificates, and a
/// JDBC URL.
class Greeting {

    public static void main(String[] arguments) throws Exception {
        var files = Path.of(arguments[1]);
        try (var database =
                Mainstay.builder(arguments[0])
                        .authority(files.resolve("ca.crt"))
                        .certificate(files.resolve("app.crt"), files.resolve("app.key"))
                        .timeout(Duration.ofMinutes(1))
                        .connect()) {
            database.put("greeting", "hello");
            System.out.println(database.get("greeting").value().orElseThrow().text());
        }
        try (var connection = DriverManager.getConnection(arguments[2]);
                var rows = connection.createStatement().executeQuery("select 'world'")) {
            rows.next();
            System.out.println(rows.getString(1));
        }
    }
}
