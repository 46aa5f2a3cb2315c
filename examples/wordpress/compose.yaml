# WordPress on nginx, PHP-FPM and MariaDB. The job `seed` creates the blog.
services:
  db:
    image: mariadb:10.11
    environment: { MARIADB_ROOT_PASSWORD: secret, MARIADB_USER: wp, MARIADB_PASSWORD: wp, MARIADB_DATABASE: wp }
  seed:
    image: php:8.2
    command: php seed.php
    environment: { DB_HOST: db }
    depends_on: [db]
  php:
    image: php:8.2-fpm
    command: /usr/sbin/php-fpm8.2 -F -y fpm.conf
    environment: { DB_HOST: db }
    restart: unless-stopped
    depends_on:
      seed: { condition: service_completed_successfully }
    expose: [9000]
  web:
    image: nginx:1.22
    command: sh -c 'exec /usr/sbin/nginx -e stderr -p "$$PWD" -c nginx.conf'
    restart: unless-stopped
    depends_on: [php]
    expose: [8080]
