create table half_done (n int);
select 1 / 0;
