package calls

import "github.com/klatch-chat/klatch/engine"

// StartStill starts the service without its goroutine. poll does what that does every two seconds.
func StartStill(e *engine.Engine, config Config) (poll, stop func() error, _ error) {
	s, err := newService(e, config)
	return func() error { return engine.FirstError(s.pollAll(), s.publish()) }, s.close, err
}
