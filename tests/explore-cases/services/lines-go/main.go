// It repeats a charge without a key, up to TRIES times. Other goroutines wait in its code all the time.
package main

import (
	"io"
	"log"
	"net/http"
	"os"
	"os/signal"
	"strconv"
	"sync"
	"syscall"
)

func main() {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGQUIT)
	http.HandleFunc("POST /orders", func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		var work sync.WaitGroup
		work.Go(func() {
			if !charge() {
				w.WriteHeader(http.StatusBadGateway)
			}
		})
		work.Wait()
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func charge() bool {
	tries, _ := strconv.Atoi(os.Getenv("TRIES"))
	for range tries {
		response, err := http.Post("http://pay.example/charges", "application/json", nil) // sends charges
		if err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK {
			return true
		}
	}
	return false
}
