package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"time"
)

var provider = &http.Client{Timeout: 2 * time.Second}

// A payment is the body of a charge. The provider sends it back in its webhook.
type payment struct {
	Order    string `json:"order"`
	Customer string `json:"customer"`
	Cents    int    `json:"cents"`
}

func charge(o order) (err error) {
	for range 2 {
		key := o.ID
		if !stableKeys {
			key = newID()
		}
		log.Printf("charging %s for order %s with key %s", o.Customer, o.ID, key)
		if err = postCharge(payment{o.ID, o.Customer, o.Cents}, key); err == nil {
			break
		}
		log.Printf("charging %s failed: %v", o.Customer, err)
	}
	return err
}

func postCharge(p payment, key string) error {
	body := bytes.NewReader(must(json.Marshal(p)))
	request := must(http.NewRequest("POST", os.Getenv("PROVIDER_URL")+"/charges", body))
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Idempotency-Key", key)
	// Leave retries to charge: net/http itself repeats a request with this header if it can rewind the body.
	request.GetBody = nil
	response, err := provider.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode/100 != 2 {
		return fmt.Errorf("the provider answered %s", response.Status)
	}
	_, err = io.Copy(io.Discard, response.Body)
	return err
}

// sweepPayments finishes the payments that a crash or an outage has interrupted.
func (s *shop) sweepPayments() error {
	stuck, err := s.findOrders("orders WHERE state = 'paying' AND updated_at < NOW(3) - INTERVAL 2 SECOND")
	for _, o := range stuck {
		err = errors.Join(err, charge(o))
	}
	return err
}

// chargeSucceeded is the provider's webhook. It may come twice, or before the response to the charge.
func (s *shop) chargeSucceeded(_ http.ResponseWriter, r *http.Request) error {
	var p payment
	if json.NewDecoder(r.Body).Decode(&p) != nil || p.Order == "" {
		return refusal{http.StatusBadRequest, "expected the body of the charge"}
	}
	tx, err := s.db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	const update = "UPDATE orders SET state = 'paid' WHERE id = ? AND customer = ? AND state = 'paying'"
	result, err := tx.Exec(update, p.Order, p.Customer)
	if err != nil {
		return err
	}
	if changed, err := result.RowsAffected(); changed == 0 {
		return err
	}
	if !useOutbox {
		if err := tx.Commit(); err != nil {
			return err
		}
		return s.publishPaid(order{p.Order, p.Customer, p.Cents, "paid"})
	}
	if _, err := tx.Exec("INSERT INTO outbox VALUES (?)", p.Order); err != nil {
		return err
	}
	return tx.Commit()
}
