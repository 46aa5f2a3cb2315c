package main

import (
	"database/sql"
	"encoding/json"
	"errors"
	"log"
	"net/http"
)

// Prices in cents.
var catalogue = map[string]int{"widget": 1250, "gadget": 4999}

func (s *shop) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("POST /login", handler(s.login))
	mux.Handle("POST /cart", s.loggedIn(s.setQuantity))
	mux.Handle("POST /checkout", s.loggedIn(s.checkout))
	mux.Handle("GET /orders/{id}", s.ownOrder(nil))
	mux.Handle("POST /orders/{id}/pay", s.ownOrder(s.pay))
	mux.Handle("POST /orders/{id}/cancel", s.ownOrder(s.cancel))
	mux.Handle("POST /webhooks/pay", handler(s.chargeSucceeded))
	return mux
}

// A refusal is an error after which the request has certainly had no effect.
type refusal struct {
	status int
	reason string
}

func (r refusal) Error() string { return r.reason }

type handler func(http.ResponseWriter, *http.Request) error

func (h handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var refused refusal
	if err := h(w, r); errors.As(err, &refused) {
		http.Error(w, refused.reason, refused.status)
	} else if err != nil {
		log.Printf("%s %s: %v", r.Method, r.URL.Path, err)
		http.Error(w, "try again", http.StatusServiceUnavailable)
	}
}

func (s *shop) login(w http.ResponseWriter, r *http.Request) error {
	var body struct{ User string }
	if json.NewDecoder(r.Body).Decode(&body) != nil || body.User == "" || len(body.User) > 64 {
		return refusal{http.StatusBadRequest, "expected a user of up to 64 characters"}
	}
	token := newID()
	if _, err := s.db.Exec("INSERT INTO sessions VALUES (?, ?)", token, body.User); err != nil {
		return err
	}
	http.SetCookie(w, &http.Cookie{Name: "session", Value: token, Path: "/", HttpOnly: true})
	return nil
}

func (s *shop) loggedIn(next func(w http.ResponseWriter, r *http.Request, customer string) error) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		var customer string
		cookie, err := r.Cookie("session")
		if err == nil {
			err = s.db.QueryRow("SELECT customer FROM sessions WHERE token = ?", cookie.Value).Scan(&customer)
		}
		if errors.Is(err, http.ErrNoCookie) || errors.Is(err, sql.ErrNoRows) {
			return refusal{http.StatusUnauthorized, "log in first"}
		} else if err != nil {
			return err
		}
		return next(w, r, customer)
	}
}

func (s *shop) setQuantity(_ http.ResponseWriter, r *http.Request, customer string) error {
	item := struct {
		SKU      string
		Quantity uint8
	}{Quantity: 1}
	if json.NewDecoder(r.Body).Decode(&item) != nil || catalogue[item.SKU] == 0 {
		return refusal{http.StatusBadRequest, "expected a sku of the catalogue, and a quantity of up to 255"}
	}
	_, err := s.db.Exec("REPLACE INTO carts VALUES (?, ?, ?)", customer, item.SKU, item.Quantity)
	return err
}

func (s *shop) checkout(w http.ResponseWriter, r *http.Request, customer string) error {
	key := r.Header.Get("Idempotency-Key")
	if key == "" || len(key) > 64 {
		return refusal{http.StatusBadRequest, "expected an Idempotency-Key of up to 64 characters"}
	}
	id, err := s.placeOrder(customer, key)
	if err != nil {
		return err
	}
	http.Redirect(w, r, "/orders/"+id, http.StatusSeeOther)
	return nil
}

// ownOrder reads the customer's order, applies the action if there is one, and responds with the order.
func (s *shop) ownOrder(action func(*order) error) handler {
	return s.loggedIn(func(w http.ResponseWriter, r *http.Request, customer string) error {
		found, err := s.findOrders("orders WHERE id = ? AND customer = ?", r.PathValue("id"), customer)
		if err != nil {
			return err
		}
		if len(found) == 0 {
			return refusal{http.StatusNotFound, "no such order"}
		}
		if action != nil {
			if err := action(&found[0]); err != nil {
				return err
			}
		}
		w.Header().Set("Content-Type", "application/json")
		return json.NewEncoder(w).Encode(found[0])
	})
}
