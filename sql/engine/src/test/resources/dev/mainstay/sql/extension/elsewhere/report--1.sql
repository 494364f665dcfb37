create view total as select sum(cost) from item;
create table facts as select '@extschema@' as own, '@extschema:shop@' as shop, '@extowner@' as owner, current_user::text as runner, current_setting('search_path') as path;
grant usage on schema @extschema@ to public;
grant select on facts to public;
