-- What only the log holds, in the data directory and in the archive.
-- A second large transaction, which changes rows of the first.
begin;
update bulk set n = n + 10 where id > 1000;
delete from bulk where id between 1 and 100;
commit;
update bulk set n = -1 where id in (500, 2000);
update doc set title = 'renamed', owner = 'ann', body = '{"n": 9}' where id = 1;
delete from doc where id = 2;
update sale set day = '2022-01-01' where id = 1;
insert into large values (2, repeat('late value ', 100000));
insert into diary (id, many) values (3, '{glad,sad}');
create role late;
\connect second
insert into note (text) values ('late');
