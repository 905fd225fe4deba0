package main

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"strings"
	"time"
)

const (
	openRequestsMax = 4
	pulledMax       = 300
	anyNumber       = 1<<62 - 1
)

// A link is a device's connection to one hub. The device's lock guards it.
type link struct {
	*device
	hub, version    int
	out             buffer
	hasOutput       chan bool
	lastRequest     int
	replies         map[int]func(buffer)
	questions       []hubQuestions
	catalogEpoch    uint64
	catalogSequence int
}

// The hubQuestions are the requests for one hub's acknowledgements.
type hubQuestions struct{ asked, open, failures int }

// serve returns the last frame.
func (d *device) serve(hub, version int, out io.Writer, in *bufio.Reader) (int, buffer) {
	l := &link{device: d, hub: hub, version: version, hasOutput: make(chan bool, 1), replies: map[int]func(buffer){}}
	go l.write(out)
	d.Lock()
	d.link = l
	l.greet()
	d.Unlock()
	id, content := readFrame(in)
	for ; id >= 0 && id != disconnect && id != verdict; id, content = readFrame(in) {
		d.Lock()
		l.handle(id, content)
		d.Unlock()
	}
	d.Lock()
	defer d.Unlock()
	d.link = nil
	close(l.hasOutput)
	return id, content
}

func (l *link) write(out io.Writer) {
	for range l.hasOutput {
		l.Lock()
		frames := l.out
		l.out = nil
		l.Unlock()
		out.Write(frames) // the reader notices a failure
	}
}

func (l *link) send(id int, content buffer) {
	l.out = l.out.raw(frame(id, content))
	select {
	case l.hasOutput <- true:
	default:
	}
}

// request gives the reply's body to then, or nil after a failure. Its topic is an internal one.
func (l *link) request(topic string, content buffer, then func(buffer)) {
	l.requestOn("\x00fencewire."+topic, content, then)
}

func (l *link) requestOn(topic string, content buffer, then func(buffer)) {
	l.lastRequest++
	l.replies[l.lastRequest] = then
	l.send(request, buffer{}.u32(l.lastRequest).u64(rand.Uint64()).u32(1_200_000).topic(topic).body(content))
}

func (l *link) after(delay time.Duration, action func()) {
	time.AfterFunc(delay, func() {
		l.Lock()
		defer l.Unlock()
		if l.link == l {
			action()
		}
	})
}

func (l *link) topics() []string { return []string{fmt.Sprint("cmd.", l.number), "prices"} }

func (l *link) filter() buffer {
	return buffer{}.u16(2).topic(l.topics()[0]).topic(l.topics()[1]).u16(0)
}

// greet sends what a real device sends after a handshake.
func (l *link) greet() {
	l.send(topicFilter, l.filter())
	l.send(have, buffer{}.u16(1).raw(l.log).u64(1).u64(uint64(len(l.messages))))
	key := sha256.Sum256(l.log[:32])
	l.request("lookups", buffer{1}.raw(key[:4]), nil)
	l.request("topology", buffer{1, 1}.u64(1).u8(1), nil)
	if l.copies[l.hub].fsynced > 0 {
		l.request("kept.sync", l.ackCall(l.hub, ackNow, 1, span{1, anyNumber}), nil)
	}
	l.readCatalog()
	for _, known := range l.copies {
		l.questions = append(l.questions, hubQuestions{asked: known.fsynced})
	}
	l.askAll()
}

func (l *link) readCatalog() {
	call := syncCall(syncCatalog).u64(l.catalogEpoch).number(l.catalogSequence).number(-1).u8(1).raw(l.filter())
	l.request("kept.sync", call, func(page buffer) {
		if len(page) > 18 && page[1] == syncCatalog {
			l.catalogEpoch = littleEndian.Uint64(page.take(18)[10:])
			l.catalogSequence = page.takeNumber()
		}
	})
	for _, topic := range l.topics() {
		l.request("kept.sync", syncCall(syncHolders).topic(topic).u8(0, 1, 0), nil)
	}
}

// ackCall asks about another hub through the connected one, which vouches for it.
func (l *link) ackCall(hub, mode, lastBatch int, messages span) buffer {
	query := buffer{}.number(mode).number(1).topic(l.topic).u8(0).raw(l.log).number(lastBatch).
		number(1).number(messages.from - 1).number(messages.to - messages.from)
	switch {
	case l.version < 7:
		if hub != l.hub {
			log.Fatal("a hub of 0.5.0 does not vouch for another one, and a thin device dials only one: use HUBS=1 or DEVICES=real")
		}
		return syncCall(syncAck).raw(query)
	case hub == l.hub:
		return syncCall(syncCopies).raw(query).u8(1, 0, 0, 0)
	default:
		return syncCall(syncCopies).raw(query).u8(1, 0, 0, 1).raw(hubs[hub].identity)
	}
}

func (l *link) askAll() {
	for hub := range l.questions {
		questions := &l.questions[hub]
		if questions.open < openRequestsMax && questions.asked < len(l.messages) {
			from := questions.asked + 1
			questions.asked = len(l.messages)
			questions.open++
			l.ask(hub, span{from, questions.asked})
		}
	}
}

// As in AckClient, a request that has brought nothing is repeated after a second, and a failed one after a backoff.
func (l *link) ask(hub int, messages span) {
	sentAt, questions := time.Now(), &l.questions[hub]
	count("asks")
	l.request("kept.sync", l.ackCall(hub, ackFsyncedNamed, len(l.messages), messages), func(answer buffer) {
		delay := time.Second - time.Since(sentAt)
		if len(answer) < 13 || answer[1] == syncFailure {
			count("asks_failed")
			delay = min(5*time.Second, 50*time.Millisecond<<min(questions.failures, 8))
			questions.failures++
			l.copies[hub].isOut = delay > 3*time.Second
			l.countCopies()
		} else {
			questions.failures = 0
			answer.take(13)
			answer.takeSpans() // what it has received
			if fsynced := answer.takeSpans(); len(fsynced) > 0 && fsynced[0].from <= messages.from {
				messages.from, delay = fsynced[0].to+1, 0
				l.acknowledge(hub, fsynced[0])
			}
		}
		if messages.from = max(messages.from, l.copies[hub].fsynced+1); messages.from <= messages.to {
			l.after(delay, func() { l.ask(hub, messages) })
		} else {
			questions.open--
			l.askAll()
		}
	})
}

func (l *link) handle(id int, content buffer) {
	switch id {
	case ping:
		l.send(pong, content)
	case peerRequest:
		l.send(peerResponse, buffer{0})
	case want:
		for content.take(3); len(content) > 0; {
			wanted := content.take(56)
			last := min(len(l.messages), int(littleEndian.Uint64(wanted[48:])))
			for number := int(littleEndian.Uint64(wanted[40:])); bytes.Equal(wanted[:40], l.log) && number <= last; number++ {
				count("resent")
				l.send(batch, l.messages[number-1].batch)
			}
		}
	case reply:
		number := int(littleEndian.Uint32(content))
		then := l.replies[number]
		delete(l.replies, number)
		if then != nil && content[4] == 0 {
			then(content[9:])
		} else if then != nil {
			then(nil)
		}
	case request:
		number := content.take(16)[:4]
		topic := string(content.take(int(content.take(1)[0])))
		var answer buffer
		if strings.HasSuffix(topic, "kept.sync") {
			answer = l.answerSync(content[5], content[14:])
		} else if strings.HasSuffix(topic, "topology") {
			answer = buffer{0, 1, 0, 2}
		}
		l.send(reply, buffer{}.raw(number).u8(0).body(answer))
	}
}

func (l *link) answerSync(kind byte, call buffer) buffer {
	out, last := buffer{1, kind}, len(l.messages)
	switch kind {
	case syncCatalog:
		count("catalogs")
		return out.u64(uint64(l.number+1)).u64(7).number(last+1).u8(0, 1, 1).topic(l.topic).u8(0).raw(l.log).
			number(int(l.messages[0].since.UnixMilli())).u8(0, 0, 1, 0).number(last-1).u8(0, 1)
	case syncNotice:
		l.after(1100*time.Millisecond, l.readCatalog)
		return out
	case syncPull:
		var batches buffer
		sent := 0
		call.take(42)
		for _, wanted := range call.takeSpans() {
			for number := wanted.from; number <= min(last, wanted.to) && sent < pulledMax; number, sent = number+1, sent+1 {
				count("resent")
				encoded := l.messages[number-1].batch
				batches = batches.number(0).number(len(encoded)).raw(encoded)
			}
		}
		return out.number(sent).raw(batches).u8(0, 0, 0)
	}
	return buffer{1, syncFailure, 2, 0}
}
