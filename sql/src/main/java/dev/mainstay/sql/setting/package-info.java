/// A session's configuration parameters: what PostgreSQL's `SET` and `SHOW` know, with its types,
/// units, ranges and errors, and this product's own, whose names begin with `ha.`.
///
/// [Setting] says what a parameter is, [SettingList] which there are, [SessionSettings] what one
/// session has set them to.
@NullMarked
package dev.mainstay.sql.setting;

import org.jspecify.annotations.NullMarked;
