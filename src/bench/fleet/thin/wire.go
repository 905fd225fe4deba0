package main

import (
	"bufio"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"io"
	"strings"
)

// The ids of messages, as in docs/internals/protocol.md.
const (
	challengeRequest  = 2
	challengeResponse = 3
	disconnect        = 4
	peerRequest       = 5
	peerResponse      = 6
	verdict           = 256
	ping              = 257
	pong              = 258
	batch             = 259
	have              = 260
	want              = 261
	request           = 264
	reply             = 265
	topicFilter       = 271
	policy            = 272
	enrolment         = 274
)

// The kinds of sync requests and replies.
const (
	syncCatalog = 1
	syncNotice  = 2
	syncPull    = 3
	syncFailure = 5
	syncAck     = 6
	syncHolders = 9
	syncCopies  = 11
)

// The modes of a request for acknowledgements.
const (
	ackNow          = 0
	ackFsyncedNamed = 3
)

var littleEndian = binary.LittleEndian

// A buffer is written at its end, and read from its start.
type buffer []byte

// A span is a range of numbers, with both ends.
type span struct{ from, to int }

func (b buffer) u8(values ...byte) buffer  { return append(b, values...) }
func (b buffer) raw(value []byte) buffer   { return append(b, value...) }
func (b buffer) u16(value int) buffer      { return littleEndian.AppendUint16(b, uint16(value)) }
func (b buffer) u32(value int) buffer      { return littleEndian.AppendUint32(b, uint32(value)) }
func (b buffer) u64(value uint64) buffer   { return littleEndian.AppendUint64(b, value) }
func (b buffer) number(value int) buffer   { return binary.AppendUvarint(b, uint64(value)) }
func (b buffer) topic(value string) buffer { return append(b.u8(byte(len(value))), value...) }
func (b buffer) body(value []byte) buffer  { return b.u32(len(value)).raw(value) }

func (b *buffer) take(count int) []byte {
	taken := (*b)[:count]
	*b = (*b)[count:]
	return taken
}

func (b *buffer) takeNumber() int {
	value, size := binary.Uvarint(*b)
	b.take(size)
	return int(value)
}

func (b *buffer) takeSpans() (all []span) {
	for left, next := b.takeNumber(), 1; left > 0; left-- {
		from := next + b.takeNumber()
		next = from + b.takeNumber() + 1
		all = append(all, span{from, next - 1})
	}
	return all
}

func frame(id int, content buffer) buffer {
	return buffer{}.u32(len(content) + 2).u16(id).raw(content)
}

// readFrame returns the id -1 at the end of the input.
func readFrame(in *bufio.Reader) (int, buffer) {
	var head [6]byte
	if _, err := io.ReadFull(in, head[:]); err != nil {
		return -1, nil
	}
	content := make(buffer, littleEndian.Uint32(head[:])-2)
	if _, err := io.ReadFull(in, content); err != nil {
		return -1, nil
	}
	return int(littleEndian.Uint16(head[4:])), content
}

func syncCall(kind byte) buffer { return buffer{1, kind}.u64(0) }

// What an invitation says.
var (
	networkID [32]byte
	issuer    ed25519.PrivateKey
)

func useInvitation(text string) { networkID, issuer = readInvitation(text) }

func readInvitation(text string) ([32]byte, ed25519.PrivateKey) {
	raw := must(base64.RawURLEncoding.DecodeString(strings.TrimPrefix(text, "fwinv1")))
	end := 3 + 33 + int(raw[35])
	return sha256.Sum256(buffer{0xff}.raw(raw[3:end])), ed25519.NewKeyFromSeed(raw[end+1 : end+33])
}

func digest(label string, content []byte) []byte {
	sum := sha256.Sum256(buffer("fencewire " + label + " 1\n").raw(networkID[:]).raw(content))
	return sum[:]
}

func sign(key ed25519.PrivateKey, label string, content []byte) []byte {
	return ed25519.Sign(key, digest(label, content))
}
