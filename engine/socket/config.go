package socket

import (
	"cmp"
	"log/slog"
	"time"
)

// Config configures a Server. A field that is zero or negative has its default.
type Config struct {
	ReadLimit         int           // bytes of one message, before and after decompression; default 64 KiB
	QueueBytes        int           // bound of one outbox; default 1 MiB
	HeartbeatInterval time.Duration // silence after which the server sends a ping; default 25 s
	HeartbeatTimeout  time.Duration // how long the answer may take; default 20 s
	FrameTimeout      time.Duration // how long a message may take from its first byte to its last; default 20 s
	WriteTimeout      time.Duration // a write without progress for this long evicts the connection; default 10 s
	CloseTimeout      time.Duration // how long Close may take, including the last frames and the peer's answer; default 2 s

	// Compression negotiates permessage-deflate with clients that offer it. Their messages
	// are then decompressed. Frames to them may be compressed or not.
	Compression bool

	// Now is the clock of heartbeats, FrameTimeout and CloseTimeout; default time.Now.
	Now    func() time.Time
	Logger *slog.Logger // default slog.Default()

	unparked bool // use a goroutine for every connection, as on systems without a poller
	flushers int  // 0: by the number of processors
}

func (c Config) withDefaults() Config {
	c.ReadLimit = positive(c.ReadLimit, 64<<10)
	c.QueueBytes = positive(c.QueueBytes, 1<<20)
	c.HeartbeatInterval = positive(c.HeartbeatInterval, 25*time.Second)
	c.HeartbeatTimeout = positive(c.HeartbeatTimeout, 20*time.Second)
	c.FrameTimeout = positive(c.FrameTimeout, 20*time.Second)
	c.WriteTimeout = positive(c.WriteTimeout, 10*time.Second)
	c.CloseTimeout = positive(c.CloseTimeout, 2*time.Second)
	if c.Now == nil {
		c.Now = time.Now
	}
	c.Logger = cmp.Or(c.Logger, slog.Default())
	return c
}

func positive[T int | time.Duration](v, byDefault T) T {
	if v > 0 {
		return v
	}
	return byDefault
}
