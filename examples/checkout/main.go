// A small shop. "checkout api" serves customers and the payment provider, and "checkout shipping" ships paid orders.
package main

import (
	"context"
	"crypto/rand"
	"database/sql"
	_ "embed"
	"encoding/hex"
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	_ "github.com/go-sql-driver/mysql"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// The safeguards, which compose.yaml can switch off.
var (
	stableKeys         = os.Getenv("STABLE_KEYS") != "off"
	useOutbox          = os.Getenv("OUTBOX") != "off"
	idempotentShipping = os.Getenv("IDEMPOTENT_SHIPPING") != "off"
	compareAndSet      = os.Getenv("COMPARE_AND_SET") != "off"
)

//go:embed schema.sql
var schema string

type shop struct {
	db         *sql.DB
	broker     jetstream.JetStream
	paidOrders jetstream.Consumer
}

func main() {
	switch strings.Join(os.Args[1:], " ") {
	case "api":
		s := connect()
		go every(100*time.Millisecond, "outbox", s.relayOutbox)
		go every(250*time.Millisecond, "sweeper", s.sweepPayments)
		log.Fatal(http.ListenAndServe(":8080", s.routes()))
	case "shipping":
		s := connect()
		for {
			untilDone("shipping", s.shipNext)
		}
	default:
		log.Fatal("usage: checkout api|shipping")
	}
}

// connect waits for the database and the broker. Time-outs and pings detect a connection that has gone silent.
func connect() *shop {
	db := must(sql.Open("mysql", os.Getenv("DATABASE")+"?interpolateParams=true&timeout=2s&readTimeout=2s"))
	db.SetMaxOpenConns(32)
	db.SetMaxIdleConns(32)
	conn := must(nats.Connect(os.Getenv("NATS_URL"), nats.RetryOnFailedConnect(true), nats.MaxReconnects(-1),
		nats.ReconnectWait(100*time.Millisecond), nats.ReconnectBufSize(-1), nats.PingInterval(time.Second)))
	s := &shop{db: db, broker: must(jetstream.New(conn))}
	untilDone("set-up", s.setUp)
	log.Print("connected")
	return s
}

func (s *shop) setUp() error {
	for statement := range strings.SplitSeq(schema, ";") {
		if _, err := s.db.Exec(statement); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	stream, err := s.broker.CreateStream(ctx, jetstream.StreamConfig{Name: "ORDERS", Subjects: []string{"orders.paid"}})
	if err != nil {
		return err
	}
	s.paidOrders, err = stream.CreateOrUpdateConsumer(ctx,
		jetstream.ConsumerConfig{Durable: "shipping", AckWait: time.Second})
	return err
}

func every(interval time.Duration, name string, work func() error) {
	for range time.Tick(interval) {
		untilDone(name, work)
	}
}

func untilDone(name string, work func() error) {
	for err := work(); err != nil; err = work() {
		log.Printf("%s: %v", name, err)
		time.Sleep(100 * time.Millisecond)
	}
}

func newID() string {
	id := make([]byte, 16)
	must(rand.Read(id))
	return hex.EncodeToString(id)
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
