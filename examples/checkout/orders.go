package main

import (
	"database/sql"
	"errors"
	"log"
	"net/http"
)

// An order goes from new to cancelled, or from new to paying to paid.
type order struct {
	ID       string `json:"id"`
	Customer string `json:"customer"`
	Cents    int    `json:"cents"`
	State    string `json:"state"`
}

func (s *shop) findOrders(from string, args ...any) ([]order, error) {
	rows, err := s.db.Query("SELECT id, customer, cents, state FROM "+from, args...)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	var found []order
	for rows.Next() {
		var o order
		if err := rows.Scan(&o.ID, &o.Customer, &o.Cents, &o.State); err != nil {
			return nil, err
		}
		found = append(found, o)
	}
	return found, rows.Err()
}

// placeOrder turns the cart into an order, once for each key.
func (s *shop) placeOrder(customer, key string) (id string, err error) {
	tx, err := s.db.Begin()
	if err != nil {
		return "", err
	}
	defer tx.Rollback()
	// The lock comes first, so that a retry waits for an attempt that is still running, and then finds its order.
	cents, err := lockCart(tx, customer)
	if err != nil {
		return "", err
	}
	err = tx.QueryRow("SELECT id FROM orders WHERE customer = ? AND request_key = ?", customer, key).Scan(&id)
	if !errors.Is(err, sql.ErrNoRows) {
		return id, err
	}
	if cents == 0 {
		return "", refusal{http.StatusConflict, "the cart is empty"}
	}
	id = newID()
	log.Printf("placing order %s of %s", id, customer)
	const insert = "INSERT INTO orders (id, customer, request_key, cents) VALUES (?, ?, ?, ?)"
	if _, err := tx.Exec(insert, id, customer, key, cents); err != nil {
		return "", err
	}
	if _, err := tx.Exec("DELETE FROM carts WHERE customer = ?", customer); err != nil {
		return "", err
	}
	return id, tx.Commit()
}

func lockCart(tx *sql.Tx, customer string) (cents int, err error) {
	rows, err := tx.Query("SELECT sku, quantity FROM carts WHERE customer = ? FOR UPDATE", customer)
	if err != nil {
		return 0, err
	}
	defer rows.Close()
	for rows.Next() {
		var sku string
		var quantity int
		if err := rows.Scan(&sku, &quantity); err != nil {
			return 0, err
		}
		cents += catalogue[sku] * quantity
	}
	return cents, rows.Err()
}

func (s *shop) pay(o *order) error {
	if err := s.moveIfNew(o, "paying"); err != nil {
		return err
	}
	switch o.State {
	case "cancelled":
		return refusal{http.StatusConflict, "the order is cancelled"}
	case "paying":
		return charge(*o)
	}
	return nil
}

func (s *shop) cancel(o *order) error {
	if err := s.moveIfNew(o, "cancelled"); err != nil {
		return err
	}
	if o.State != "cancelled" {
		return refusal{http.StatusConflict, "the order is " + o.State}
	}
	return nil
}

// moveIfNew decides between pay and cancel. Afterwards o has the state that won.
func (s *shop) moveIfNew(o *order, state string) error {
	if o.State != "new" {
		return nil
	}
	log.Printf("moving order %s of %s to %s", o.ID, o.Customer, state)
	if !compareAndSet {
		// Check-then-act: another request may have moved the order since it was read.
		o.State = state
		_, err := s.db.Exec("UPDATE orders SET state = ? WHERE id = ?", state, o.ID)
		return err
	}
	if _, err := s.db.Exec("UPDATE orders SET state = ? WHERE id = ? AND state = 'new'", state, o.ID); err != nil {
		return err
	}
	return s.db.QueryRow("SELECT state FROM orders WHERE id = ?", o.ID).Scan(&o.State)
}
