package main

import (
	"context"
	"log"
	"net/http"

	"github.com/klatch-chat/klatch"
)

func main() {
	chat, err := klatch.Open(klatch.Config{BasePath: "/chat", BeforePost: func(_ context.Context, m *klatch.Message) error {
		if m.Room.Name == "news" && !m.Author.Admin {
			return klatch.Reject("only administrators can post in #news")
		}
		return nil
	}})
	if err != nil {
		log.Fatal(err)
	}
	defer chat.Close()
	mux := http.NewServeMux()
	mux.Handle("/chat/", chat)
	log.Print(http.ListenAndServe("localhost:8080", mux))
}
