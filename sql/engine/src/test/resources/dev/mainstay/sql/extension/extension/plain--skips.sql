create table if not exists their_table (n int);
