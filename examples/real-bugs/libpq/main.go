// One INSERT into PostgreSQL for each payment, by lib/pq or by pgx.
package main

import (
	"database/sql"
	"log"
	"os"

	_ "github.com/jackc/pgx/v5/stdlib"
	_ "github.com/lib/pq"

	"realbugs/payments"
)

func main() {
	db, err := sql.Open(os.Getenv("DRIVER"), os.Getenv("DATABASE_URL"))
	if err == nil {
		_, err = db.Exec("CREATE TABLE IF NOT EXISTS payments (id serial PRIMARY KEY, account text, cents bigint)")
	}
	if err != nil {
		log.Fatal(err)
	}
	payments.Serve(func(account string, cents int64) error {
		_, err := db.Exec("INSERT INTO payments (account, cents) VALUES ($1, $2)", account, cents)
		return err
	})
}
