package twofactor

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"fmt"
	"image/png"
	"regexp"
	"strings"
	"time"
	"unicode"

	"github.com/pquerna/otp/hotp"
	"github.com/pquerna/otp/totp"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

const (
	stepSeconds   = 30
	recoveryCount = 10
	qrPixels      = 400
)

// validSecret matches 160 bits in base32, the length that RFC 4226 recommends.
var validSecret = regexp.MustCompile(`^[A-Z2-7]{32}$`)

// normalCode removes what people and keyboards add to a code.
func normalCode(typed string) string {
	return strings.Map(func(r rune) rune {
		for _, zero := range "٠۰０" { // Arabic, Persian and full-width digits
			if r >= zero && r <= zero+9 {
				return '0' + r - zero
			}
		}
		if unicode.IsSpace(r) || r == '-' {
			return -1
		}
		return unicode.ToLower(r)
	}, typed)
}

// stepOf returns the time step of an app's code, or zero. Clocks may differ by a step (RFC 6238, section 5.2).
func stepOf(code, secret string, now time.Time) int64 {
	present := now.Unix() / stepSeconds
	for step := present - 1; step <= present+1; step++ {
		if hotp.Validate(normalCode(code), uint64(step), secret) {
			return step
		}
	}
	return 0
}

// checkCode returns what a code of the app or a recovery code spends; "" if it is wrong.
func (a *account) checkCode(code string, now time.Time) string {
	for _, f := range a.factors {
		if f.Kind != kindApp {
			continue
		}
		if step := stepOf(code, f.Secret, now); step > f.FirstStep {
			return fmt.Sprint(f.ID, "/", step)
		}
	}
	typed := a.recovery.hash(code)
	for i, hash := range a.recovery.Hashes {
		if subtle.ConstantTimeCompare(hash, typed) == 1 {
			return a.recovery.nameOf(i)
		}
	}
	return ""
}

// offerApp returns a new secret for an app.
func offerApp(server, username string) (FactorOffer, error) {
	key, err := totp.Generate(totp.GenerateOpts{Issuer: strings.ReplaceAll(server, ":", " "), AccountName: username}) // a colon separates the two
	if err != nil {
		return FactorOffer{}, err
	}
	var file bytes.Buffer
	image, err := key.Image(qrPixels, qrPixels)
	if err == nil {
		err = png.Encode(&file, image)
	}
	return FactorOffer{Secret: key.Secret(), URI: key.URL(), QR: "data:image/png;base64," + base64.StdEncoding.EncodeToString(file.Bytes())}, err
}

var recoverySets = engine.RecordType[recoverySet]{Name: "factor.recovery", Owner: lifecycle.User, Secret: true, Refs: lifecycle.Refs{"id": lifecycle.Other}}

// recoverySet is a user's recovery codes. It never changes: the attempts say which codes are used.
type recoverySet struct {
	ID     engine.ID `json:"id"`
	Hashes [][]byte  `json:"hashes"`
}

func newRecoverySet(id engine.ID) (set recoverySet, codes []string) {
	set.ID = id
	for range recoveryCount {
		c := strings.ToLower(rand.Text())
		code := c[:4] + "-" + c[4:8] + "-" + c[8:12] + "-" + c[12:16]
		codes, set.Hashes = append(codes, code), append(set.Hashes, set.hash(code))
	}
	return set, codes
}

// lookAlikes corrects digits that base32 lacks, for codes that were copied from paper.
var lookAlikes = strings.NewReplacer("0", "o", "1", "l")

// hash need not be slow, because a code has 80 random bits.
func (s *recoverySet) hash(code string) []byte {
	sum := sha256.Sum256([]byte(s.ID.String() + lookAlikes.Replace(normalCode(code))))
	return sum[:]
}

func (s *recoverySet) nameOf(i int) string { return fmt.Sprint(s.ID, "/", i) }

func (a *account) recoveryLeft() (n int) {
	for i := range a.recovery.Hashes {
		if !a.isSpent(attempt{Spent: a.recovery.nameOf(i)}) {
			n++
		}
	}
	return n
}
