-- What only the log holds, in the data directory and in the archive.
update bulk set n = n + 10;
update doc set title = 'renamed' where id = 4;
delete from doc where id = 2;
alter type mood rename value 'sad' to 'blue';
alter role clerks rename to staff;
