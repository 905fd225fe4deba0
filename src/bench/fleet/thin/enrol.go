package main

import (
	"bufio"
	"bytes"
	"crypto/ed25519"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"errors"
	"fmt"
	"log"
	"math/big"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

// The outcomes of an application.
const (
	unreached = 0
	granted   = 1
	refused   = 2
)

const (
	attemptsMax   = 5
	answerTimeout = 15 * time.Second
	forwardedMax  = 48  // an enroller takes 64 applications of one forwarder at a time
	batchesMax    = 200 // forwarded between two acknowledgements
	codeDigits    = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
)

// A real device has these from the policy.
var enroller struct {
	name, prefix string
	key          ed25519.PublicKey
}

// No later attempt can succeed after this error.
var errFinal = errors.New("the enrolment has failed")

func executeEnrolment(words []string) any {
	switch words[0] {
	case "enroller":
		enroller.name, enroller.prefix, enroller.key = words[1], words[2], must(hex.DecodeString(words[3]))
	case "list":
		readList(words[1])
	case "enrol":
		enrolAll(between(words[1], words[2]), must(strconv.Atoi(words[3])), (*device).applyInHandshake)
	case "forward-applications":
		enrolAll(between(words[1], words[2]), forwardedMax, prepared[must(strconv.Atoi(words[3]))].forwardApplication)
	case "forward-batches":
		go prepared[must(strconv.Atoi(words[3]))].forwardBatches(between(words[1], words[2]), must(time.ParseDuration(words[4])))
	case "policy":
		return readPolicy()
	default:
		return map[string]string{"error": "there is no command " + words[0]}
	}
	return true
}

// readList adds a device for each line: its name, its topic, its code or invitation, and its host if it will dial.
func readList(file string) {
	for line := range strings.Lines(string(must(os.ReadFile(file)))) {
		words := strings.Fields(line)
		d := newDevice(len(prepared))
		d.name, d.topic = words[0], words[1]
		invitation := issuer
		if strings.HasPrefix(words[2], "fwcode1") {
			d.code = words[2]
		} else {
			_, invitation = readInvitation(words[2])
		}
		if len(words) > 3 {
			d.invite(invitation).host = words[3]
		}
		prepared = append(prepared, d)
	}
}

// An exchange takes an application to the enroller, and returns the answer.
type exchange func(applicant *device, application buffer) (buffer, error)

// enrolAll returns at once. So many devices apply at a time.
func enrolAll(fleet []*device, concurrency int, send exchange) {
	waiting := make(chan *device, len(fleet))
	for _, d := range fleet {
		waiting <- d
	}
	close(waiting)
	for range concurrency {
		go func() {
			for d := range waiting {
				d.enrol(send)
			}
		}()
	}
}

func (d *device) enrol(send exchange) {
	begun, fields := time.Now(), d.application()
	application := buffer{}.raw(fields).raw(sign(d.key, "application", fields))
	for attempt := 1; ; attempt++ {
		answer, err := send(d, application)
		if err == nil {
			err = d.takeAnswer(fields, answer)
		}
		if err == nil {
			countCopied("enrolled", begun)
			return
		}
		log.Printf("attempt %d of %s: %v", attempt, d.name, err)
		if attempt == attemptsMax || errors.Is(err, errFinal) {
			count("enrolled_failed")
			return
		}
		count("enrolled_retries")
		time.Sleep(upTo(time.Second))
	}
}

// application returns the fields that the device signs. A code ends with 20 bits of index, 100 of secret and 10 of checksum.
func (d *device) application() buffer {
	bits := new(big.Int)
	for _, digit := range strings.ReplaceAll(strings.TrimPrefix(d.code, "fwcode1"), "-", "") {
		bits.Lsh(bits, 5).Or(bits, big.NewInt(int64(strings.IndexRune(codeDigits, digit))))
	}
	head, secret := new(big.Int).DivMod(bits.Rsh(bits, 10), new(big.Int).Lsh(big.NewInt(1), 100), new(big.Int))
	proof := hmac.New(sha256.New, secret.FillBytes(make([]byte, 13)))
	proof.Write(d.key[32:])
	return buffer{1}.raw(enroller.key).raw(d.key[32:]).u64(rand.Uint64()).
		u8(1).u32(int(head.Int64() & (1<<20 - 1))).raw(proof.Sum(nil)).u16(0)
}

// takeAnswer keeps a grant if the enroller has signed it for this device and its name.
func (d *device) takeAnswer(application, answer buffer) error {
	signature := answer
	outcome := signature.take(1)[0]
	content := signature.take(int(littleEndian.Uint16(signature.take(2))))
	signed := buffer{}.raw(answer[:3+len(content)]).raw(digest("application", application))
	switch {
	case outcome != unreached && !ed25519.Verify(enroller.key, digest("answer", signed), signature):
		return fmt.Errorf("%w: the enroller has not signed the answer", errFinal)
	case outcome == refused:
		return fmt.Errorf("%w: %s", errFinal, content)
	case outcome != granted:
		return errors.New(string(content))
	}
	naming := content[grantSize:]
	named := buffer{}.raw(d.key[32:]).raw(enroller.key).raw(naming)
	if enroller.prefix+string(naming[7:]) != d.name || !bytes.Equal(content[:32], enroller.key) ||
		!ed25519.Verify(enroller.key, digest("named member", named), content[32:grantSize]) {
		return fmt.Errorf("%w: the grant is not for this device and its name", errFinal)
	}
	d.grant = content
	if d.tls != nil {
		d.accept = sign(d.key, "accept", d.grant)
	}
	return nil
}

// asApplicant dials the first hub, and calls then with the hub's policy when the hub invites an application.
func (d *device) asApplicant(then func(secure *tls.Conn, in *bufio.Reader, policy buffer) (buffer, error)) (buffer, error) {
	socket, err := d.dial(0)
	if err != nil {
		return nil, err
	}
	defer socket.Close()
	secure := tls.Client(socket, d.tls)
	in := bufio.NewReaderSize(secure, 512)
	response := d.prove(secure, in)
	if response == nil {
		return nil, errors.New("the handshake has failed")
	}
	var received buffer
	id, content := readFrame(in)
	if id == policy {
		received, d.policyVersion = content[4:], response[36:76]
		id, _ = readFrame(in)
	}
	if id != enrolment {
		return nil, fmt.Errorf("the hub has sent the message %d in place of an invitation to apply", id)
	}
	return then(secure, in, received)
}

func (d *device) applyInHandshake(application buffer) (buffer, error) {
	return d.asApplicant(func(secure *tls.Conn, in *bufio.Reader, _ buffer) (buffer, error) {
		secure.SetDeadline(time.Now().Add(answerTimeout))
		secure.Write(frame(enrolment, buffer{}.body(application)))
		id, content := readFrame(in)
		if id != enrolment {
			return nil, fmt.Errorf("the hub has sent the message %d in place of an answer", id)
		}
		return content[4:], nil
	})
}

// readPolicy returns the size and the hash of the policy that a new device gets.
func readPolicy() any {
	d := newDevice(-1).invite(issuer)
	d.host = "127.0.0.1"
	var received buffer
	var err error
	for range attemptsMax {
		received, err = d.asApplicant(func(_ *tls.Conn, _ *bufio.Reader, policy buffer) (buffer, error) { return policy, nil })
		if len(received) > 0 {
			return map[string]any{"bytes": len(received), "hash": fmt.Sprintf("%x", sha256.Sum256(received))}
		}
	}
	return map[string]string{"error": fmt.Sprint("the hub has sent no policy: ", err)}
}

// forwardApplication sends the request with which a gateway passes on an application.
func (d *device) forwardApplication(_ *device, application buffer) (buffer, error) {
	replied := make(chan buffer, 1)
	d.Lock()
	if d.link == nil {
		replied <- nil
	} else {
		d.link.request("enrol."+enroller.name, application, func(answer buffer) { replied <- answer })
	}
	d.Unlock()
	select {
	case answer := <-replied:
		if answer == nil {
			return nil, errors.New("the forwarder's request has failed")
		}
		return answer, nil
	case <-time.After(answerTimeout):
		return nil, errors.New("the forwarder's request has timed out")
	}
}

// forwardBatches pushes one batch of each author, until the time is over. Only an author may ask for an
// acknowledgement, so the forwarder gets its backpressure from messages of its own.
func (d *device) forwardBatches(authors []*device, limit time.Duration) {
	defer count("forwarding_ended")
	end := time.Now().Add(limit)
	for chunk := range slices.Chunk(authors, batchesMax) {
		for !d.isCopied() {
			time.Sleep(time.Millisecond)
		}
		if time.Now().After(end) {
			return
		}
		for _, author := range chunk {
			encoded := author.signBatch(1)
			d.Lock()
			if d.link != nil {
				d.link.send(batch, encoded)
				count("forwarded")
			}
			d.Unlock()
		}
		d.publish("flushed")
	}
}

func (d *device) isCopied() bool {
	d.Lock()
	defer d.Unlock()
	return d.copied == len(d.messages)
}
