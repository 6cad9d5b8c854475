package feature

import "github.com/klatch-chat/klatch/engine"

// WithdrawalHook runs in the write with which a user deletes messages, before they are gone: one message of
// anybody, their own in a room if the message is zero, or all their own if the room is zero too. It may add
// records, and must be quick.
type WithdrawalHook = func(b *engine.Batch, by engine.ID, of engine.MessageRef) error

// WatchWithdrawals makes an engine call the BeforeWithdrawal of exactly these features.
func WatchWithdrawals(e *engine.Engine, features ...Feature) {
	engine.Slot[WithdrawalHook](e).Store(new(func(b *engine.Batch, by engine.ID, of engine.MessageRef) (err error) {
		for i := 0; err == nil && i < len(features); i++ {
			if hook := features[i].BeforeWithdrawal; hook != nil {
				err = hook(b, by, of)
			}
		}
		return err
	}))
}

// Withdraw calls those hooks for a room, or for all rooms.
func Withdraw(e *engine.Engine, b *engine.Batch, author, room engine.ID) error {
	return WithdrawMessage(e, b, author, engine.MessageRef{Room: room})
}

// WithdrawMessage calls them for a single message, as engine.Engine.Delete does.
func WithdrawMessage(e *engine.Engine, b *engine.Batch, by engine.ID, of engine.MessageRef) error {
	if hook := engine.Slot[WithdrawalHook](e).Load(); hook != nil {
		return (*hook)(b, by, of)
	}
	return nil
}
