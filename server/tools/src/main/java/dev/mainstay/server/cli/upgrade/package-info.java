/// `mainstay upgrade-check`, which prints the steps of an upgrade that apply to a cluster.
///
/// Start at [UpgradeCheckCommand]. [UpgradeItem] reads the steps from a resource for each release,
/// and [UpgradeReport] evaluates their conditions on a [CheckedCluster].
@NullMarked
package dev.mainstay.server.cli.upgrade;

import org.jspecify.annotations.NullMarked;
