package dev.mainstay.sql.function;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.function.BuiltInOperators.Operator;
import dev.mainstay.sql.kind.TypeKind;
import java.util.List;
import java.util.stream.Collectors;

/// The comments that tie a call to one overload of a function or an operator, so that no other
/// overload takes the call over or makes it ambiguous.
///
/// Stored SQL names the oid: `f/*oid 16400*/(a)`. A restore assigns other oids, so a dump names the
/// types of the parameters: `OPERATOR/*overload (anyelement,int4)*/(public.+)`.
public final class Bindings {

    private static final String BY_OID = "/*oid ";

    private Bindings() {}

    /// Returns the binding of a call in stored SQL, or the empty string if the call needs none.
    public static String inStorage(CatalogView catalog, Procedure function) {
        return catalog.routine(function.oid()) != null || isGeneric(catalog, function)
                ? byOid(function.oid())
                : "";
    }

    public static String inStorage(CatalogView catalog, Operator operator) {
        return isGeneric(catalog, operator) ? byOid(operator.oid()) : "";
    }

    /// Returns the binding of a call in a dump, or the empty string if the call needs none.
    public static String inDump(CatalogView catalog, Procedure function) {
        boolean isOpen = isGeneric(catalog, function) || !function.defaults().isEmpty();
        boolean isOwn = catalog.routine(function.oid()) != null;
        return rivals(catalog, function).stream()
                        .filter(rival -> isOwn || catalog.routine(rival.oid()) != null)
                        .anyMatch(rival -> isOpen || !rival.defaults().isEmpty())
                ? byTypes(catalog, function.argumentTypes())
                : "";
    }

    public static String inDump(CatalogView catalog, Operator operator) {
        return isGeneric(catalog, operator) && !rivals(catalog, operator).isEmpty()
                ? byTypes(catalog, operands(operator))
                : "";
    }

    /// Returns the other functions of the same name and schema.
    public static List<Procedure> rivals(CatalogView catalog, Procedure function) {
        return ProcedureCatalog.named(catalog, function.name()).stream()
                .filter(other ->
                        other.namespace() == function.namespace() && other.oid() != function.oid())
                .toList();
    }

    /// Returns the other operators of the same name and schema.
    public static List<Operator> rivals(CatalogView catalog, Operator operator) {
        return OperatorCatalog.named(catalog, operator.name()).stream()
                .filter(other ->
                        other.namespace() == operator.namespace() && other.oid() != operator.oid())
                .toList();
    }

    /// Returns the oid that a binding of stored SQL names, or 0 for any other text.
    public static int oid(String binding) {
        return binding.startsWith(BY_OID)
                ? (int) Long.parseLong(binding, BY_OID.length(), binding.length() - 2, 10)
                : 0;
    }

    /// Returns false if the binding is that of a dump, and names other types.
    public static boolean admits(String binding, CatalogView catalog, List<Integer> types) {
        return binding.isEmpty()
                || binding.startsWith(BY_OID)
                || binding.equals(byTypes(catalog, types));
    }

    public static List<Integer> operands(Operator operator) {
        return operator.left() == 0
                ? List.of(operator.right())
                : List.of(operator.left(), operator.right());
    }

    private static String byOid(int oid) {
        return BY_OID + Integer.toUnsignedString(oid) + "*/";
    }

    private static String byTypes(CatalogView catalog, List<Integer> types) {
        return types.stream()
                .map(type -> word(catalog, type))
                .collect(Collectors.joining(",", "/*overload (", ")*/"));
    }

    private static String word(CatalogView catalog, int oid) {
        var type = catalog.requireType(oid);
        return type.isArray()
                ? "_" + word(catalog, type.element())
                : type.name().replaceAll("\\W", "_");
    }

    private static boolean isGeneric(CatalogView catalog, Procedure function) {
        return isGeneric(catalog, function.namespace(), function.argumentTypes());
    }

    private static boolean isGeneric(CatalogView catalog, Operator operator) {
        return isGeneric(catalog, operator.namespace(), operands(operator));
    }

    /// Returns whether a user can create an overload that fits a call better. Stored SQL casts each
    /// argument to its parameter's type, unless that is a pseudo-type such as `anyelement`.
    private static boolean isGeneric(CatalogView catalog, int namespace, List<Integer> types) {
        return namespace != BuiltInObjects.PG_CATALOG
                && namespace != BuiltInObjects.HA
                && types.stream()
                        .anyMatch(type -> catalog.requireType(type).kind() == TypeKind.PSEUDO);
    }
}
