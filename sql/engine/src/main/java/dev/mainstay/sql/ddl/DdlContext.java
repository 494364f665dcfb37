package dev.mainstay.sql.ddl;

import dev.mainstay.sql.analyze.PastTables;
import dev.mainstay.sql.catalog.SessionCatalog;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.table.rewrite.TableRewrite;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;

/// The inputs of a DDL statement. The transaction has already begun the statement; notices go to
/// [Env#sendNotice].
public record DdlContext(
        TransactionManager transactions,
        Transaction transaction,
        SessionCatalog catalog,
        Env env,
        TableRewrite rewrite,
        PastTables past) {}
