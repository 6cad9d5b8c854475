package calls

import "github.com/klatch-chat/klatch/internal/core"

// StartStill starts the service without its goroutine. poll does what that does every two seconds.
func StartStill(e *core.Engine, config Config) (poll, stop func() error, _ error) {
	s, err := newService(e, config)
	return func() error { return core.FirstError(s.pollAll(), s.publish()) }, s.close, err
}
