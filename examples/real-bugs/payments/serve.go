// Package payments is the HTTP side that the applications in Go share. It never retries.
package payments

import (
	"log"
	"net/http"
	"strconv"
)

// Serve calls record once for each POST /payments.
func Serve(record func(account string, cents int64) error) {
	http.HandleFunc("POST /payments", func(response http.ResponseWriter, request *http.Request) {
		cents, err := strconv.ParseInt(request.FormValue("cents"), 10, 64)
		if err != nil {
			http.Error(response, "cents must be a whole number", http.StatusBadRequest)
		} else if err := record(request.FormValue("account"), cents); err != nil {
			http.Error(response, err.Error(), http.StatusServiceUnavailable)
		} else {
			response.WriteHeader(http.StatusCreated)
		}
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
