/// Keeps the user's manual true: [ManualCommandsTest] runs its commands, and [ManualLinksTest]
/// follows its links. Start at [ManualPage], which describes the markup that the tests rely on.
@NullMarked
package dev.mainstay.jepsen.manual;

import org.jspecify.annotations.NullMarked;
