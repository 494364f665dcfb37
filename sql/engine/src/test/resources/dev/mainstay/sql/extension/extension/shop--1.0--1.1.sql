drop function old();
alter table item add note text;
create table if not exists made_inside (n int);
