// One INCRBY in Redis for each payment.
package main

import (
	"context"
	"log"
	"os"

	"github.com/redis/go-redis/v9"

	"realbugs/payments"
)

func main() {
	options, err := redis.ParseURL(os.Getenv("REDIS_URL"))
	if err != nil {
		log.Fatal(err)
	}
	db := redis.NewClient(options)
	payments.Serve(func(account string, cents int64) error {
		return db.IncrBy(context.Background(), "balance:"+account, cents).Err()
	})
}
