/// The JDBC driver for `jdbc:mainstay://` URLs, whose connections go on when a node fails. Start at
/// [dev.mainstay.client.jdbc.MainstayDriver].
@NullMarked
package dev.mainstay.client.jdbc;

import org.jspecify.annotations.NullMarked;
