/// Configuration parameters (PostgreSQL's GUCs) for `SET` and `SHOW`, with PostgreSQL's types,
/// units, ranges and errors. Mainstay's own settings begin with `ha.`.
///
/// Start at [SessionSettings], which holds one session's values. [Setting] defines a setting, and
/// [SettingList] lists them all.
@NullMarked
package dev.mainstay.sql.setting;

import org.jspecify.annotations.NullMarked;
