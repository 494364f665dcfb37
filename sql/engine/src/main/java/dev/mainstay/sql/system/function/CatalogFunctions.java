package dev.mainstay.sql.system.function;

import dev.mainstay.sql.function.Builtins;

/// Registers all functions of this package.
public final class CatalogFunctions {

    private CatalogFunctions() {}

    public static void register(Builtins builtins) {
        AclFunctions.register(builtins);
        ColumnTypeFunctions.register(builtins);
        IndexMethodFunctions.register(builtins);
        AmcheckFunctions.register(builtins);
        BackendFunctions.register(builtins);
        InstallationFunctions.register(builtins);
        ObjectIdentities.register(builtins);
        ViewFunctions.register(builtins);
        DefinitionFunctions.register(builtins);
        CollationFunctions.register(builtins);
        CommentFunctions.register(builtins);
        PartitionFunctions.register(builtins);
        PrivilegeFunctions.register(builtins);
        ProcedureFunctions.register(builtins);
        PublicationFunctions.register(builtins);
        SchemaFunctions.register(builtins);
        SequenceQueries.register(builtins);
        SizeFunctions.register(builtins);
        StatisticsFunctions.register(builtins);
        StatisticsImport.register(builtins);
        SubscriptionFunctions.register(builtins);
        VisibilityFunctions.register(builtins);
        UpdatabilityFunctions.register(builtins);
    }
}
