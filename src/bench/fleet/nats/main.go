// The commands of FleetAgent, with plain NATS clients: one TLS connection for each device.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

var (
	lock    sync.Mutex
	counts  = map[string]int{}
	millis  = []int64{}
	clients []jetstream.JetStream
	table   jetstream.KeyValue
	rest    chan bool
	idle    = make(chan jetstream.JetStream, 1<<16)
	body    = make([]byte, 100)
	ctx     = context.Background()
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func count(name string) {
	lock.Lock()
	defer lock.Unlock()
	counts[name]++
}

func track(name string, call func() error) {
	begun := time.Now()
	count(name + "_sent")
	if call() != nil {
		count(name + "_failed")
		return
	}
	lock.Lock()
	millis = append(millis, time.Since(begun).Milliseconds())
	lock.Unlock()
	count(name)
}

func connect(configuration string) jetstream.JetStream {
	var keys struct{ Listen struct{ Host string } }
	must(0, json.Unmarshal([]byte(configuration), &keys))
	dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(keys.Listen.Host)}, KeepAlive: -1}
	client := must(jetstream.New(must(nats.Connect("tls://127.0.0.1:4130", nats.RootCAs("cert.pem"), nats.Dialer(dialer),
		nats.MaxReconnects(-1), nats.Timeout(20*time.Second))), jetstream.WithDefaultTimeout(20*time.Second)))
	clients = append(clients, client)
	return client
}

func read(client jetstream.JetStream, stream, subject, name, counter string) {
	consumer := must(client.CreateOrUpdateConsumer(ctx, stream, jetstream.ConsumerConfig{Durable: name, FilterSubject: subject}))
	must(consumer.Consume(func(message jetstream.Msg) { count(counter); message.Ack() }))
}

func publish(client jetstream.JetStream) error {
	_, err := client.Publish(ctx, "orders", body)
	return err
}

// Idle authors take turns. A message that is due while none is idle is left out.
func offer(perSecond int64, rest chan bool) {
	begun, offered := time.Now(), int64(0)
	for {
		select {
		case <-rest:
			return
		case <-time.After(time.Millisecond):
		}
		total := time.Since(begun).Microseconds() * perSecond / 1e6
		for range min(int64(len(idle)), total-offered) {
			client := <-idle
			go func() {
				track("copied", func() error { return publish(client) })
				idle <- client
			}()
		}
		offered = total
	}
}

func run(words []string) any {
	switch words[0] {
	case "node":
		client := connect(words[1])
		must(client.CreateStream(ctx, jetstream.StreamConfig{Name: "orders", Subjects: []string{"orders"}}))
		must(client.CreateStream(ctx, jetstream.StreamConfig{Name: "cmd", Subjects: []string{"cmd.*"}, MaxConsumers: 100000}))
		table = must(client.CreateKeyValue(ctx, jetstream.KeyValueConfig{Bucket: "prices"}))
	case "edge":
		client := connect(words[2])
		watcher := must(must(client.KeyValue(ctx, "prices")).WatchAll(ctx))
		go func() {
			for entry := range watcher.Updates() {
				count(map[bool]string{true: "tables", false: "prices"}[entry == nil])
			}
		}()
		read(client, "cmd", "cmd."+words[1], "d"+words[1], "commands")
		must(client.Conn().Subscribe("ping."+words[1], func(request *nats.Msg) { request.Respond(request.Data) }))
		return words[1]
	case "author":
		idle <- connect(words[1])
		count("started")
	case "rate":
		if rest != nil {
			close(rest)
		}
		rest = make(chan bool)
		go offer(int64(must(strconv.Atoi(words[1]))), rest)
	case "stored":
		return must(connect("{}").Stream(ctx, "orders")).CachedInfo().State.Msgs
	case "read":
		read(clients[0], "orders", "orders", words[1], "read")
	case "prices":
		for key := range must(strconv.Atoi(words[1])) {
			must(table.Put(ctx, fmt.Sprint("k", key), fmt.Appendf(nil, `{"sku":"k%d","cents":%d}`, key, time.Now().UnixMilli())))
		}
	case "command":
		must(clients[0].PublishAsync("cmd."+words[1], body))
	case "request":
		go track("requests", func() error { _, err := clients[0].Conn().Request("ping."+words[1], body, 5*time.Second); return err })
	case "load":
		rest = make(chan bool)
		for i, client := range clients {
			go func(rest chan bool, pause time.Duration) {
				for ; ; pause = 10 * time.Second {
					select {
					case <-rest:
						return
					case <-time.After(pause):
						go track("copied", func() error { return publish(client) })
					}
				}
			}(rest, 10*time.Second*time.Duration(i)/time.Duration(len(clients)))
		}
	case "rest":
		close(rest)
	case "flush":
		for _, client := range clients {
			go track("flushed", func() error {
				for !client.Conn().IsConnected() || publish(client) != nil {
					time.Sleep(250 * time.Millisecond)
				}
				return nil
			})
		}
	case "counts":
		lock.Lock()
		defer lock.Unlock()
		return maps.Clone(counts)
	case "millis":
		lock.Lock()
		defer lock.Unlock()
		taken := millis
		millis = []int64{}
		return taken
	}
	return 0
}

func main() {
	out := json.NewEncoder(os.NewFile(uintptr(must(strconv.Atoi(os.Getenv("REPLY_FD")))), "replies"))
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		out.Encode(run(strings.Split(in.Text(), " ")))
	}
}
