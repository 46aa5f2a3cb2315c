// An API that queues a task for each order, and a worker that writes the order's invoice.
package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"io"
	"log"
	"net/http"
	"os"

	"github.com/hibiken/asynq"
	_ "github.com/jackc/pgx/v5/stdlib"
)

type order struct {
	Email string `json:"email"`
	Cents int    `json:"cents"`
}

type shop struct {
	db    *sql.DB
	queue *asynq.Client
}

func (s shop) ServeHTTP(response http.ResponseWriter, request *http.Request) {
	payload, err := io.ReadAll(request.Body)
	if err == nil {
		_, err = s.queue.Enqueue(asynq.NewTask("invoice", payload))
	}
	if err != nil {
		log.Print(err)
		response.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	response.WriteHeader(http.StatusAccepted)
}

func (s shop) ProcessTask(ctx context.Context, task *asynq.Task) error {
	var job order
	if err := json.Unmarshal(task.Payload(), &job); err != nil {
		return err
	}
	const insert = "insert into invoices (email, cents, idempotency_key) values ($1, $2, $3) on conflict do nothing"
	if os.Getenv("VERSION") != "checks-first" {
		_, err := s.db.ExecContext(ctx, insert, job.Email, job.Cents, job.Email)
		return err
	}

	// The bug: if the worker stalls after this check until its lease ends, another one passes it too.
	var exists bool
	const check = "select exists (select 1 from invoices where email = $1)"
	if err := s.db.QueryRowContext(ctx, check, job.Email).Scan(&exists); err != nil || exists {
		return err
	}
	_, err := s.db.ExecContext(ctx, insert, job.Email, job.Cents, nil)
	return err
}

func main() {
	db, err := sql.Open("pgx", os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	broker := asynq.RedisClientOpt{Addr: "broker:6379"}
	if os.Args[1] == "api" {
		err = http.ListenAndServe(":8080", shop{db, asynq.NewClient(broker)})
	} else {
		err = asynq.NewServer(broker, asynq.Config{}).Run(shop{db: db})
	}
	if err != nil {
		log.Fatal(err)
	}
}
