-- What only the log holds, in the data directory and in the archive.
update bulk set n = n + 10;
-- The change log keeps both updates, and the message between them.
begin;
update bulk set n = -1 where id = 1;
select pg_logical_emit_message(true, 'prefix', 'between');
update bulk set n = -2 where id = 1;
commit;
update doc set title = 'renamed', body = '{"n": 99}' where id = 4;
delete from doc where id = 2;
alter type mood rename value 'sad' to 'blue';
alter role clerks rename to staff;
