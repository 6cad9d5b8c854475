package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	"github.com/nats-io/nats-server/v2/server"
)

const natsVersion = server.VERSION

// serveNATS is a NATS server as it is by default, but for its WebSocket
// listener: that one wants TLS unless told otherwise. With durable, a stream in the
// working directory stores posts.ROOM, syncs each message, and then publishes it as rooms.ROOM.
func serveNATS(out io.Writer, durable bool) error {
	s, err := server.NewServer(&server.Options{
		Host: "127.0.0.1", Port: server.RANDOM_PORT,
		Websocket: server.WebsocketOpts{Host: "127.0.0.1", Port: server.RANDOM_PORT, NoTLS: true},
		JetStream: durable, SyncAlways: durable, StoreDir: ".",
	})
	if err != nil {
		return err
	}
	s.Start()
	if !s.ReadyForConnections(startPatience) {
		return errors.New("NATS is not ready")
	}
	if durable {
		if err := createStream(s); err != nil {
			return fmt.Errorf("create the stream: %w", err)
		}
	}
	if _, err := fmt.Fprintf(out, "nats %s on %s\n", natsVersion, strings.Replace(s.WebsocketURL(), "ws://", "http://", 1)); err != nil {
		return err
	}
	s.WaitForShutdown()
	return nil
}

// createStream uses JetStream's API (https://docs.nats.io/reference/reference-protocols/nats_api_reference).
func createStream(s *server.Server) error {
	const config = `{"name":"posts","subjects":["posts.*"],"storage":"file","republish":{"src":"posts.*","dest":"rooms.{{wildcard(1)}}"}}`
	conn, err := net.Dial("tcp", s.Addr().String())
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(startPatience)); err != nil {
		return err
	}
	_, err = fmt.Fprintf(conn, "CONNECT {\"verbose\":false}\r\nSUB reply 1\r\nPUB $JS.API.STREAM.CREATE.posts reply %d\r\n%s\r\n", len(config), config)
	var stream natsStream
	var response []byte
	for buf := make([]byte, 4096); err == nil && response == nil; {
		var n int
		if n, err = conn.Read(buf); err == nil {
			err = stream.take(buf[:n], func(_, payload []byte) { response = append(response, payload...) })
		}
	}
	if bytes.Contains(response, []byte(`"error"`)) {
		return errors.New(string(response))
	}
	return err
}
