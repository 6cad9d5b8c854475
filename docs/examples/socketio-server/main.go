package main

import (
	"context"
	"log"
	"net/http"

	"github.com/klatch-chat/klatch/engine/socketio"
)

func main() {
	srv, err := socketio.New(socketio.Config{})
	if err != nil {
		log.Fatal(err)
	}
	defer srv.Close(context.Background())
	srv.OnConnection(func(s *socketio.Socket) {
		s.On("greet", func(e *socketio.Event) {
			var name string
			if err := e.Bind(&name); err != nil {
				return
			}
			_ = e.Ack("hello, " + name)
		})
	})
	mux := http.NewServeMux()
	mux.Handle("/socket.io/", srv)
	log.Print(http.ListenAndServe("127.0.0.1:3000", mux))
}
