package dev.mainstay.server.movein;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Compares who may do what with the objects that both sides have: owners, privileges, default
/// privileges and row level security. The schema's dump sets all of them. They differ if either
/// side has changed since, if the target's database had default privileges, or if a policy was left
/// out.
final class PrivilegeComparison {

    /// Each object with each fact about it. An ACL may omit MAINTAIN, which version 17 has added.
    private static final String FACTS =
            """
            WITH tables AS (SELECT c.*, format('%s %s.%s', CASE relkind WHEN 'S' THEN 'sequence'
                        WHEN 'v' THEN 'view' ELSE 'table' END, nspname, relname) AS object
                    FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
                    WHERE relkind IN ('r', 'p', 'v', 'm', 'S') AND nspname !~ '^pg_'),
                owned (catalog, id, object, owner, acl, kind) AS (
                    SELECT 'pg_class', oid, object, relowner, relacl,
                        CASE relkind WHEN 'S' THEN 's' ELSE 'r' END FROM tables
                    UNION ALL SELECT 'pg_namespace', oid, 'schema ' || nspname, nspowner, nspacl, 'n'
                        FROM pg_namespace WHERE nspname !~ '^pg_'
                    UNION ALL SELECT 'pg_proc', oid, 'function ' || oid::regprocedure, proowner,
                        proacl, 'f' FROM pg_proc WHERE oid >= 16384
                    UNION ALL SELECT 'pg_type', oid, 'type ' || oid::regtype, typowner, typacl, 'T'
                        FROM pg_type WHERE oid >= 16384 AND typtype IN ('d', 'e', 'r')),
                objects AS (SELECT * FROM owned WHERE (id >= 16384 OR object = 'schema public')
                    AND (catalog::regclass::oid, id) NOT IN
                        (SELECT classid, objid FROM pg_depend WHERE deptype = 'e')),
                acls (object, part, acl) AS (
                    SELECT object, '', coalesce(acl, acldefault(kind::"char", owner)) FROM objects
                    UNION ALL SELECT object, ' on the column ' || attname, attacl
                        FROM pg_attribute JOIN tables t ON t.oid = attrelid
                        WHERE attacl IS NOT NULL AND NOT attisdropped
                    UNION ALL SELECT 'new objects', format(' on those of type %s of %s%s',
                            defaclobjtype, pg_get_userbyid(defaclrole), ' in ' || nspname), defaclacl
                        FROM pg_default_acl LEFT JOIN pg_namespace n ON n.oid = defaclnamespace),
                facts (object, fact) AS (
                    SELECT object, 'the owner ' || pg_get_userbyid(owner) FROM objects
                    UNION ALL SELECT object, concat(privilege_type, part, ' for ',
                            CASE grantee WHEN 0 THEN 'PUBLIC' ELSE pg_get_userbyid(grantee) END,
                            CASE WHEN is_grantable THEN ' with grant option' END)
                        FROM acls, aclexplode(nullif(acl, '{}')) WHERE privilege_type <> 'MAINTAIN'
                    UNION ALL SELECT object, 'row level security' FROM tables WHERE relrowsecurity
                    UNION ALL SELECT object, 'forced row level security' FROM tables
                        WHERE relforcerowsecurity
                    UNION ALL SELECT object, format('the %s policy %s (%s) for %s',
                            CASE WHEN polpermissive THEN 'permissive' ELSE 'restrictive' END,
                            polname, polcmd,
                            CASE r WHEN 0 THEN 'PUBLIC' ELSE pg_get_userbyid(r) END)
                        FROM pg_policy JOIN tables t ON t.oid = polrelid, unnest(polroles) r)
            SELECT object, fact FROM facts
            WHERE object IN (SELECT object FROM objects) OR object = 'new objects'
            UNION ALL SELECT 'new objects', ''
            """;

    private PrivilegeComparison() {}

    /// Reports each object that differs. The target is in a transaction.
    static void run(SqlConnection source, SqlConnection target, Findings findings) {
        var onTarget = target.inShape18(() -> read(target));
        read(source)
                .forEach((object, wanted) -> {
                    var found = onTarget.getOrDefault(object, wanted);
                    var differences = new ArrayList<String>();
                    describe("only the source has ", wanted, found, differences);
                    describe("only the target has ", found, wanted, differences);
                    if (!differences.isEmpty()) {
                        findings.difference(
                                "privileges of " + object, String.join("; ", differences));
                    }
                });
    }

    private static void describe(String side, Set<String> own, Set<String> other, List<String> to) {
        var only = own.stream().filter(fact -> !other.contains(fact)).toList();
        if (!only.isEmpty()) {
            to.add(side + String.join(", ", only));
        }
    }

    private static Map<String, Set<String>> read(SqlConnection server) {
        var facts = new TreeMap<String, Set<String>>();
        for (var row : server.rows(FACTS)) {
            facts.computeIfAbsent(row.get(0), _ -> new TreeSet<>()).add(row.get(1));
        }
        return facts;
    }
}
