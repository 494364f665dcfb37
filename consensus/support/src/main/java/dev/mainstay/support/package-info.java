/// What every module needs for waiting: a [Deadline] ends a wait, and a [Backoff] spaces its
/// attempts. The module's test jar holds the support that all tests share.
@NullMarked
package dev.mainstay.support;

import org.jspecify.annotations.NullMarked;
