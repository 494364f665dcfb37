create or replace function theirs() returns int language sql as 'select 2';
