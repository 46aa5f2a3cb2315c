change master to master_host = 'ledger', master_user = 'root', master_password = 'secret', master_connect_retry = 1;
