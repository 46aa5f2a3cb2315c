// One INSERT into MariaDB for each payment. go.mod has the driver with the bug, and repaired.mod one without.
package main

import (
	"database/sql"
	"log"
	"os"

	_ "github.com/go-sql-driver/mysql"

	"realbugs/payments"
)

func main() {
	db, err := sql.Open("mysql", os.Getenv("DATABASE"))
	if err == nil {
		_, err = db.Exec("CREATE TABLE IF NOT EXISTS payments (id serial PRIMARY KEY, account text, cents bigint)")
	}
	if err != nil {
		log.Fatal(err)
	}
	payments.Serve(func(account string, cents int64) error {
		_, err := db.Exec("INSERT INTO payments (account, cents) VALUES (?, ?)", account, cents)
		return err
	})
}
