// The load of ClientsPageTest, which describes its output.
package main

import (
	"fmt"
	"time"

	"github.com/gomodule/redigo/redis"
)

func number(command, key string) int {
	value, err := redis.Int(Do(command, key))
	if err != nil && err != redis.ErrNil {
		fmt.Println("failed", key, err)
	}
	return value
}

func count(own, other string) {
	for range time.Tick(30 * time.Millisecond) {
		fmt.Println("count", own, number("INCR", own), number("GET", own), number("GET", other))
	}
}

func main() {
	for worker := 0; worker < 4; worker++ {
		go count(fmt.Sprint("redigo:", worker), fmt.Sprint("redigo:", worker^1))
	}
	time.Sleep(10 * time.Minute)
}
