// Thin devices: they speak the wire protocol and retry as a real device does, but cost so little that the hub is
// the limit. The commands are those of DeviceAgent, and those of enrol.go.
package main

import (
	"bufio"
	"encoding/json"
	"maps"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"
)

var (
	lock              sync.Mutex
	counts            = map[string]int{}
	millis            = []int64{}
	prepared, devices []*device
	rest              = make(chan bool)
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

func countCopied(counter string, since time.Time) {
	lock.Lock()
	defer lock.Unlock()
	counts[counter]++
	millis = append(millis, time.Since(since).Milliseconds())
}

// The devices take turns, whether or not their earlier messages are acknowledged.
func offer(fleet []*device, perSecond int64, rest chan bool) {
	begun, offered := time.Now(), int64(0)
	for {
		select {
		case <-rest:
			return
		default:
		}
		if offered < time.Since(begun).Microseconds()*perSecond/1e6 {
			fleet[offered%int64(len(fleet))].publish("copied")
			offered++
		} else {
			time.Sleep(time.Millisecond)
		}
	}
}

// between returns the devices from the first number up to the second, without that.
func between(from, to string) []*device {
	return prepared[must(strconv.Atoi(from)):must(strconv.Atoi(to))]
}

func stopLoad() {
	close(rest)
	rest = make(chan bool)
	for _, one := range devices {
		one.setSaturating(false)
	}
}

func execute(words []string) any {
	switch words[0] {
	case "network":
		useInvitation(words[1])
		findHubs(strings.Split(words[2], ","))
		for number := range must(strconv.Atoi(words[3])) {
			prepared = append(prepared, newDevice(number).invite(issuer))
		}
	case "device":
		devices = append(devices, prepared[must(strconv.Atoi(words[1]))].start(words[2]))
	case "rate":
		stopLoad()
		fleet := devices
		if len(words) > 2 {
			fleet = between(words[2], words[3])
		}
		go offer(fleet, must(strconv.ParseInt(words[1], 10, 64)), rest)
	case "saturate":
		stopLoad()
		for _, one := range devices {
			one.setSaturating(true)
		}
	case "flush":
		for _, one := range devices {
			one.publish("flushed")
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
	default:
		return executeEnrolment(words)
	}
	return true
}

func main() {
	replies := json.NewEncoder(os.NewFile(uintptr(must(strconv.Atoi(os.Getenv("REPLY_FD")))), "replies"))
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		must(0, replies.Encode(execute(strings.Fields(lines.Text()))))
	}
}
