create table by_flyway (n int primary key);
