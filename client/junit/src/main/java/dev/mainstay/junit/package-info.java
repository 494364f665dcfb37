/// A JUnit extension that runs a local cluster for an application's tests. Start at
/// [MainstayCluster].
@NullMarked
package dev.mainstay.junit;

import org.jspecify.annotations.NullMarked;
