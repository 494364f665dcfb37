package dev.mainstay.sql.session.service;

import dev.mainstay.sql.largeobject.LargeObjectWriter;
import dev.mainstay.sql.service.LargeObjectHost;
import dev.mainstay.sql.session.SessionContext;

/// The session's implementation of [LargeObjectHost].
record SessionLargeObjects(SessionContext context) implements LargeObjectHost {
    @Override
    public void checkWritable(String function) {
        context.asOf.checkPresent(function);
        context.modes.checkWritable(function);
    }

    @Override
    public int newOid() {
        return LargeObjectWriter.newOid(context.node.transactions());
    }
}
