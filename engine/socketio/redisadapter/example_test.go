package redisadapter_test

import (
	"context"
	"log"
	"net/http"
	"os"

	"github.com/klatch-chat/klatch/engine/socketio"
	"github.com/klatch-chat/klatch/engine/socketio/redisadapter"
)

func Example() {
	adapter, err := redisadapter.New(redisadapter.Config{URL: os.Getenv("REDIS_URL")})
	if err != nil {
		log.Fatal(err)
	}
	defer adapter.Close()
	srv, err := socketio.New(socketio.Config{Adapter: adapter})
	if err != nil {
		log.Fatal(err)
	}
	defer srv.Close(context.Background())

	srv.OnConnection(func(s *socketio.Socket) {
		_ = s.Join("lobby")
		s.On("who", func(e *socketio.Event) {
			sockets, err := srv.In("lobby").FetchSockets(context.Background()) // of all servers
			_ = e.Ack(len(sockets), err == nil)
		})
		s.OnDisconnecting(func(string) { _ = s.To(s.Rooms()...).Emit("left", s.ID()) })
	})
	http.Handle("/socket.io/", srv)
	log.Print(http.ListenAndServe("127.0.0.1:3000", nil))
}
