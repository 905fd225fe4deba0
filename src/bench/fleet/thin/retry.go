package main

import (
	"math/rand/v2"
	"os"
	"time"
)

// With RETRY=0.5.0 a device ignores the time that a busy hub names.
var ignoresRetryTime = os.Getenv("RETRY") == "0.5.0"

// A backoff has the rules of DialBackoff for one hub of a node without any peer.
type backoff struct {
	failures, refusals int
	until              time.Time
}

func upTo(limit time.Duration) time.Duration { return rand.N(limit + 1) }

func (b *backoff) wait(inARow *int) {
	*inARow++
	b.atLeast(min(upTo(time.Second<<min(*inARow-1, 9)), upTo(3*time.Second)))
}

func (b *backoff) atLeast(delay time.Duration) {
	if end := time.Now().Add(delay); end.After(b.until) {
		b.until = end
	}
}

func (b *backoff) record(end ending) {
	if end.lasted >= time.Minute {
		b.failures, b.refusals = 0, 0
	}
	switch {
	case end.retryAfter > 0 && !ignoresRetryTime:
		b.atLeast(end.retryAfter)
	case end.hasReason:
		b.wait(&b.refusals)
	case end.lasted > 0:
		b.failures = 0
		b.wait(&b.refusals)
	default:
		b.wait(&b.failures)
	}
}

// keepConnected ticks as the refresher does: about once a second, and soon after a dial has ended.
func (d *device) keepConnected() {
	backoffs := make([]backoff, len(hubs))
	for {
		chosen := -1
		for _, hub := range rand.Perm(len(hubs)) {
			isDue := !time.Now().Before(backoffs[hub].until)
			if isDue && (chosen < 0 || (backoffs[chosen].failures > 0 && backoffs[hub].failures == 0)) {
				chosen = hub
			}
		}
		if chosen < 0 {
			time.Sleep(750*time.Millisecond + upTo(500*time.Millisecond))
		} else {
			backoffs[chosen].record(d.connect(chosen))
			time.Sleep(20 * time.Millisecond)
		}
	}
}
