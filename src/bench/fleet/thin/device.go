package main

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"math/big"
	"sync"
	"time"
)

// A device keeps its one log in memory. Each batch has one message, so both have the same numbers.
type device struct {
	sync.Mutex
	number             int
	host, topic        string
	name, code         string // empty unless it is from a list
	key                ed25519.PrivateKey
	log, grant, accept buffer
	policyVersion      buffer
	tls                *tls.Config
	messages           []message
	copied             int // all messages up to this one have their copies
	copies             []hubCopy
	link               *link // nil without a connection
	isSaturating       bool
}

type message struct {
	batch   buffer
	since   time.Time
	counter string
}

// A hubCopy is what one hub has acknowledged.
type hubCopy struct {
	fsynced int          // all messages up to this one
	later   map[int]bool // beyond a gap
	isOut   bool         // the other hub could not vouch for it
}

// An enroller's grant has a serial, a generation and a name after these bytes.
const grantSize = 96

// newDevice returns one that can sign, but has neither a grant nor a TLS certificate.
func newDevice(number int) *device {
	seed := sha256.Sum256(buffer{}.raw(issuer).u32(number))
	key := ed25519.NewKeyFromSeed(seed[:])
	public := ed25519.PublicKey(key[32:])
	d := &device{number: number, topic: "orders", key: key, policyVersion: make(buffer, 40), copies: make([]hubCopy, len(hubs))}
	d.log = buffer{}.raw(public).u64(0b1011001010<<54 | uint64(littleEndian.Uint32(public)>>4))
	return d
}

// invite lets the device dial, with the grant of an invitation.
func (d *device) invite(invitation ed25519.PrivateKey) *device {
	key, public := d.key, ed25519.PublicKey(d.key[32:])
	d.grant = buffer{}.raw(invitation[32:]).raw(sign(invitation, "member", public))
	d.accept = sign(key, "accept", d.grant)
	draft := &x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: time.Unix(0, 0), NotAfter: time.Now().AddDate(1, 0, 0)}
	draft.Subject.CommonName = fmt.Sprintf("%x", public)
	certificate := must(x509.CreateCertificate(rand.Reader, draft, draft, public, key))
	d.tls = &tls.Config{InsecureSkipVerify: true, MinVersion: tls.VersionTLS13, CurvePreferences: []tls.CurveID{tls.X25519},
		Certificates: []tls.Certificate{{Certificate: [][]byte{certificate}, PrivateKey: key}}}
	return d
}

// claims returns the device's certificate as a handshake has it. The device says that it stores messages.
func (d *device) claims() buffer {
	flags := byte(1)
	if len(d.grant) > grantSize {
		flags |= 2
	}
	return buffer{}.raw(d.grant[:grantSize]).raw(d.accept).u8(flags).raw(d.grant[grantSize:])
}

func (d *device) start(host string) *device {
	d.host = host
	d.publish("started")
	go d.keepConnected()
	return d
}

// A saturating device publishes its next message as soon as the last one has its copies.
func (d *device) setSaturating(isOn bool) {
	d.Lock()
	defer d.Unlock()
	d.isSaturating = isOn
	d.saturate()
}

func (d *device) saturate() {
	if d.isSaturating && d.copied == len(d.messages) {
		d.add("copied")
	}
}

func (d *device) publish(counter string) {
	d.Lock()
	defer d.Unlock()
	d.add(counter)
}

func (d *device) signBatch(number uint64) buffer {
	signed := buffer{}.raw(d.log).u64(number).u64(number).u64(uint64(time.Now().UnixMilli())).
		topic(d.topic).u16(1).body(make(buffer, 100)).raw(d.grant)
	return buffer{}.u32(0).raw(sign(d.key, "batch", signed)).raw(signed)
}

func (d *device) add(counter string) {
	encoded := d.signBatch(uint64(len(d.messages) + 1))
	d.messages = append(d.messages, message{encoded, time.Now(), counter})
	count(counter + "_sent")
	if d.link != nil {
		d.link.send(batch, encoded)
		d.link.askAll()
	}
}

func (d *device) acknowledge(hub int, fsynced span) {
	known := &d.copies[hub]
	for number := max(fsynced.from, known.fsynced+1); number <= fsynced.to; number++ {
		if number == known.fsynced+1 {
			delete(known.later, number)
			known.fsynced++
		} else if known.later == nil {
			known.later = map[int]bool{number: true}
		} else {
			known.later[number] = true
		}
	}
	for known.later[known.fsynced+1] {
		known.fsynced++
		delete(known.later, known.fsynced)
	}
	known.isOut = false
	d.countCopies()
}

// A message has its copies when each hub has it that is not out.
func (d *device) countCopies() {
	least := len(d.messages)
	for hub, known := range d.copies {
		if !known.isOut || hub == d.link.hub {
			least = min(least, known.fsynced)
		}
	}
	for ; d.copied < least; d.copied++ {
		countCopied(d.messages[d.copied].counter, d.messages[d.copied].since)
	}
	d.saturate()
}
