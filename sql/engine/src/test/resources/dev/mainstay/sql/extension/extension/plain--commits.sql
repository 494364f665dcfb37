create table early (n int);
commit;
