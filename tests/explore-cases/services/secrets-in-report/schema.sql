create table users (id int primary key, email text, password_hash text, api_token text, iban text);
insert into users values
  (1, 'CANARYemail@customer.example', 'CANARYhash', 'CANARYapitoken', 'CANARYiban'),
  (2, 'CANARYuntouched@customer.example', 'x', 'y', 'z');
create table orders (
  id int auto_increment primary key, ref text, email text, iban text, card text, api_token text, password text
);
