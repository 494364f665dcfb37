package dev.mainstay.sql.ddl.dependency;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation.Reference;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.catalog.UserType.Check;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.deparse.Deparser;
import dev.mainstay.sql.query.Expr;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A domain's default and checks, analyzed before a rename so that they can be written with the new
/// names.
public final class DomainTextRewrite {

    private final int oid;
    private final @Nullable Expr value;
    private final List<Expr> checks;
    private final List<Integer> checkOids;

    public DomainTextRewrite(UserType domain, Analyzer analyzer) {
        checkOids = domain.checks().stream().map(Check::oid).toList();
        oid = domain.oid();
        var text = domain.defaultText();
        value =
                text == null
                        ? null
                        : analyzer.readForDeparse(text, null, DdlExpressionKind.DEFAULT, 0, -1);
        checks =
                domain.checks().stream()
                        .map(check ->
                                analyzer.readDomainCheckForDeparse(
                                        check.expression(), domain.base(), domain.baseTypmod()))
                        .toList();
    }

    int oid() {
        return oid;
    }

    /// Returns the objects that the SQL names. The dependent is the oid of a check, or 0 for the
    /// default.
    public List<Reference> references(UserType domain, CatalogView catalog) {
        var found = new ArrayList<Reference>();
        if (value != null) {
            found.addAll(new StoredSqlWriter.Stored("", value, catalog).references(0, 0));
        }
        for (int i = 0; i < checks.size(); i++) {
            var check = new StoredSqlWriter.Stored("", checks.get(i), catalog);
            found.addAll(check.references(domain.checks().get(i).oid(), 0));
        }
        return found;
    }

    UserType write(UserType domain, Deparser deparser) {
        var written = new ArrayList<Check>();
        for (var check : domain.checks()) {
            var text = deparser.expression(checks.get(checkOids.indexOf(check.oid())), null);
            written.add(new Check(check.oid(), check.name(), text, check.isValidated()));
        }
        return domain.withDefaultText(value == null ? null : deparser.expression(value, null))
                .withChecks(written);
    }
}
