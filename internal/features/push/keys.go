package push

import (
	"context"
	"slices"

	webpush "github.com/ergochat/webpush-go/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

const consumerName = "push"

// keys has the server's VAPID keys, by their public part. There are several only if nodes have made
// the first one at the same time.
var keys = engine.RecordType[serverKey]{Name: "push.key", Owner: lifecycle.Server, Secret: true}

type serverKey struct {
	Pair *webpush.VAPIDKeys `json:"pair"`
	At   engine.Time        `json:"at"`
}

var server engine.RecordOwner

// PushKey is the key with which a browser subscribes.
type PushKey struct {
	PublicKey string `json:"public_key"` // in base64url, for applicationServerKey
}

// oldestKey returns the public key that new subscriptions use; "" if there is none.
func oldestKey(from engine.Reader) (string, error) {
	list, err := keys.List(from, server)
	if err != nil || len(list) == 0 {
		return "", err
	}
	return slices.MinFunc(list, func(a, b engine.Record[serverKey]) int { return int(a.Value.At - b.Value.At) }).Key, nil
}

// InUse reports whether a browser has ever asked a store's server for Web Push.
func InUse(from engine.Reader) (bool, error) {
	key, err := oldestKey(from)
	return key != "", err
}

func publicKey(ctx context.Context, c *feature.Call, _ feature.None) (key PushKey, err error) {
	if had, err := oldestKey(c.Engine.Store()); err == nil && had == "" {
		c.Engine.CatchUp(ctx) // another node may just have made it
	}
	err = c.Update(ctx, func(u *engine.Update) (err error) {
		if key.PublicKey, err = oldestKey(u); err != nil || key.PublicKey != "" {
			return err
		}
		pair, err := webpush.GenerateVAPIDKeys()
		if err == nil {
			err = u.AddConsumer(consumerName)
		}
		if err != nil {
			return err
		}
		key.PublicKey = pair.PublicKeyString()
		return keys.Set(u, server, key.PublicKey, serverKey{pair, u.Now()})
	})
	return key, err
}
