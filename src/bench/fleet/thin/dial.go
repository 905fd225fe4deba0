package main

import (
	"bufio"
	"bytes"
	"crypto/ed25519"
	"crypto/tls"
	"fmt"
	"math/rand/v2"
	"net"
	"time"
)

const (
	extensionVersion = 7
	handshakeTimeout = 3 * time.Second
)

type hubAddress struct {
	address  string
	identity []byte
}

var hubs []hubAddress

// findHubs reads each hub's identity from its certificate. A real device has them from the policy.
func findHubs(addresses []string) {
	for _, address := range addresses {
		hub := hubAddress{address: address}
		config := &tls.Config{InsecureSkipVerify: true, VerifyConnection: func(state tls.ConnectionState) error {
			hub.identity = state.PeerCertificates[0].PublicKey.(ed25519.PublicKey)
			return nil
		}}
		must(tls.Dial("tcp", address, config)).Close()
		hubs = append(hubs, hub)
	}
}

// An ending says how a dial or its connection has ended.
type ending struct {
	lasted     time.Duration // 0 if there was no connection
	hasReason  bool          // the hub has given one
	retryAfter time.Duration // 0 unless the hub was busy
}

// A refusalReader notes the TLS alert with which a hub refuses a socket, and the time that may follow it.
type refusalReader struct {
	net.Conn
	end      *ending
	hasInput bool
}

func (r *refusalReader) Read(into []byte) (int, error) {
	size, err := r.Conn.Read(into)
	if rest, isRefusal := bytes.CutPrefix(into[:size], []byte{0x15, 3, 3, 0, 2, 2, 49}); isRefusal && !r.hasInput {
		r.end.hasReason = true
		if len(rest) == 2 {
			r.end.retryAfter = time.Duration(littleEndian.Uint16(rest)) * time.Millisecond
		}
	}
	r.hasInput = true
	return size, err
}

func (d *device) dial(hub int) (net.Conn, error) {
	dialer := net.Dialer{Timeout: handshakeTimeout, KeepAlive: -1, LocalAddr: &net.TCPAddr{IP: net.ParseIP(d.host)}}
	return dialer.Dial("tcp", hubs[hub].address)
}

// connect returns when the dial has failed, or its connection has ended.
func (d *device) connect(hub int) (end ending) {
	socket, err := d.dial(hub)
	if err != nil {
		return end
	}
	defer socket.Close()
	secure := tls.Client(&refusalReader{Conn: socket, end: &end}, d.tls)
	in := bufio.NewReaderSize(secure, 512)
	version := d.handshake(secure, in, &end)
	if version == 0 {
		return end
	}
	count("connects")
	begun := time.Now()
	id, content := d.serve(hub, version, secure, in)
	count(fmt.Sprintf("closed_%x", []byte(content[:min(2, len(content))])))
	return ending{lasted: time.Since(begun), hasReason: id >= 0}
}

// prove exchanges the proofs of a handshake, and returns the hub's, or nil after a failure. It does not check that.
func (d *device) prove(secure *tls.Conn, in *bufio.Reader) buffer {
	begun := time.Now()
	secure.SetDeadline(begun.Add(handshakeTimeout))
	secure.Write(frame(challengeRequest, buffer{}.u32(17).u16(0).u8(0).raw(d.log[:32]).u64(rand.Uint64())))
	_, response := readFrame(in)
	id, challenge := readFrame(in)
	if id != challengeRequest {
		return nil
	}
	secure.SetDeadline(time.Now().Add(2*handshakeTimeout + 2*time.Since(begun)))
	nonce := rand.Uint64()
	genesis := buffer{}.raw(networkID[:]).u16(extensionVersion).u8(0, 1).raw(d.policyVersion).raw(d.claims())
	signature := ed25519.Sign(d.key, buffer{}.raw(challenge[39:47]).u64(nonce))
	secure.Write(frame(challengeResponse, genesis.raw(make(buffer, 312-len(genesis))).u8(1).body(signature).u64(nonce)))
	return response
}

// handshake returns the hub's extension version, or 0 if it has failed.
func (d *device) handshake(secure *tls.Conn, in *bufio.Reader, end *ending) int {
	response := d.prove(secure, in)
	if response == nil {
		return 0
	}
	id, content := readFrame(in)
	for id == policy {
		id, content = readFrame(in)
	}
	if id != verdict || content[0] != 0 {
		end.hasReason = id == verdict
		return 0
	}
	secure.SetDeadline(time.Time{})
	d.policyVersion = response[36:76]
	return int(littleEndian.Uint16(response[32:]))
}
