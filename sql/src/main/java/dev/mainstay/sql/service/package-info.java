/// The interfaces through which SQL functions and system views reach their session, their node and
/// the cluster. `sql.session` and `server` implement them.
@NullMarked
package dev.mainstay.sql.service;

import org.jspecify.annotations.NullMarked;
