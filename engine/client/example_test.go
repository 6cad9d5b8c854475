package client_test

import (
	"context"
	"fmt"
	"log"
	"log/slog"
	"net/http/httptest"
	"os"

	"github.com/klatch-chat/klatch"
	"github.com/klatch-chat/klatch/engine/client"
)

// A bot that replies to each "ping", and a node for it in the same program.
func Example() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "chat-")
	check(err)
	defer os.RemoveAll(dir)
	chat, err := klatch.Open(klatch.Config{Data: dir, BasePath: "/chat", Settings: map[string]string{"registration": "open"}, Logger: slog.New(slog.DiscardHandler)})
	check(err)
	server := httptest.NewServer(chat)
	defer server.Close()
	defer chat.Close()

	url := server.URL + "/chat"
	account, err := client.REST{URL: url}.Register(ctx, client.Registration{Username: "robot", Password: "correct horse"})
	check(err)
	_, err = client.REST{URL: url, Token: account.Token}.CreateRoom(ctx, client.NewRoom{Name: "general"})
	check(err)

	replies := make(chan string, 3)
	bot, err := client.Dial(ctx, client.Config{URL: url, Token: account.Token, OnEvent: func(e client.Event) {
		var m client.Message
		if e.Type != client.TypeMessage || e.Decode(&m) != nil {
			return
		}
		if m.Body == "ping" {
			_, err := e.Client.Post(ctx, client.Post{Room: m.Room, Body: "pong", Nonce: m.ID})
			check(err)
		} else {
			replies <- m.Body
		}
	}})
	check(err)
	defer bot.Close()
	for range 3 {
		_, err = bot.Post(ctx, client.Post{Room: "general", Body: "ping"})
		check(err)
	}
	fmt.Println(<-replies, <-replies, <-replies)
	// Output: pong pong pong
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
