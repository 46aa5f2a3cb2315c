package main

import (
	"context"
	"encoding/json"
	"errors"
	"log"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// relayOutbox publishes each paid order at least once.
func (s *shop) relayOutbox() error {
	paid, err := s.findOrders("outbox JOIN orders ON id = order_id")
	if err != nil {
		return err
	}
	for _, o := range paid {
		if err := s.publishPaid(o); err != nil {
			return err
		}
		if _, err := s.db.Exec("DELETE FROM outbox WHERE order_id = ?", o.ID); err != nil {
			return err
		}
	}
	return nil
}

func (s *shop) publishPaid(o order) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_, err := s.broker.Publish(ctx, "orders.paid", must(json.Marshal(o)), jetstream.WithMsgID(o.ID))
	return err
}

// shipNext acknowledges a message only after its effect, so the broker may deliver it again.
func (s *shop) shipNext() error {
	message, err := s.paidOrders.Next(jetstream.FetchMaxWait(500 * time.Millisecond))
	if errors.Is(err, nats.ErrTimeout) {
		return nil
	} else if err != nil {
		return err
	}
	var o order
	if err := json.Unmarshal(message.Data(), &o); err != nil {
		return errors.Join(err, message.Term())
	}
	id := o.ID
	if !idempotentShipping {
		id = newID()
	}
	log.Printf("shipping order %s to %s", o.ID, o.Customer)
	const insert = "INSERT INTO shipments VALUES (?, ?, ?) ON DUPLICATE KEY UPDATE id = id"
	if _, err := s.db.Exec(insert, id, o.ID, o.Customer); err != nil {
		return err
	}
	return message.Ack()
}
