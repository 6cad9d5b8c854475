package feature

import "github.com/klatch-chat/klatch/engine"

// WithdrawalHook runs in the write with which a user deletes their own messages, before they are gone: one
// message, all of a room if the message is zero, or all if the room is zero too. It may add records, and must
// be quick.
type WithdrawalHook = func(b *engine.Batch, author engine.ID, of engine.MessageRef) error

// WatchWithdrawals makes an engine call the BeforeWithdrawal of exactly these features.
func WatchWithdrawals(e *engine.Engine, features ...Feature) {
	engine.Slot[WithdrawalHook](e).Store(new(func(b *engine.Batch, author engine.ID, of engine.MessageRef) (err error) {
		for i := 0; err == nil && i < len(features); i++ {
			if hook := features[i].BeforeWithdrawal; hook != nil {
				err = hook(b, author, of)
			}
		}
		return err
	}))
}

// Withdraw calls those hooks for a room, or for all rooms. The engine does so for a single message.
func Withdraw(e *engine.Engine, b *engine.Batch, author, room engine.ID) error {
	if hook := engine.Slot[WithdrawalHook](e).Load(); hook != nil {
		return (*hook)(b, author, engine.MessageRef{Room: room})
	}
	return nil
}
