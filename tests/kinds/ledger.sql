create table transfers (id varchar(64) primary key, state varchar(16) not null);
