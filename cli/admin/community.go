package admin

import (
	"io"
	"os"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/cli/terminal"
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/client"
)

func communityCommand() *cli.Command {
	return group("community", "the community's name, logo and rules", `community set --name "Chess club"`,
		newCommand(&cli.Command{
			Name: "show", Usage: "show the settings", Description: "Example:\n   klatch admin community show",
		}, func(e *adminCommand) error { return e.community("GET", collection("community"), nil) }),
		communitySetCommand(),
		newCommand(&cli.Command{
			Name: "logo", Usage: "set the logo from an image", ArgsUsage: "FILE",
			Description: "The word none in place of FILE removes the logo.\n\nExample:\n   klatch admin community logo logo.png",
		}, func(e *adminCommand) error {
			if e.Args().First() == "none" {
				return e.community("DELETE", collection("community/logo"), nil)
			}
			image, err := readImage(e.Args().First())
			if err != nil {
				return err
			}
			return e.community("PUT", collection("community/logo"), image)
		}))
}

func communitySetCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "set", Usage: "change the name or the rules",
		Description: "Examples:\n   klatch admin community set --name \"Chess club\" --contact \"Write to ada@example.org\"\n" +
			"   klatch admin community set --create-rooms admins --mention-everyone moderators",
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "name", Usage: "the `NAME` on the sign-in page, in the tab and of the installed app; empty removes it"},
			&cli.StringFlag{Name: "contact", Usage: "`TEXT` on how to reach an administrator, for people who cannot sign in"},
			&cli.StringFlag{Name: "create-rooms", Usage: "`WHO` may create rooms: everyone or admins"},
			&cli.StringFlag{Name: "mention-everyone", Usage: "`WHO` may notify a whole room with @room: everyone or moderators"},
		},
	}, func(e *adminCommand) error {
		change := map[string]string{}
		for _, flag := range []string{"name", "contact", "create-rooms", "mention-everyone"} {
			if e.IsSet(flag) {
				change[strings.ReplaceAll(flag, "-", "_")] = e.String(flag)
			}
		}
		if len(change) == 0 {
			return terminal.UsageErrorf(e.Context, "nothing to change: give --name, --contact, --create-rooms or --mention-everyone")
		}
		return e.community("PATCH", collection("community"), change)
	})
}

// community sends a request, and prints the settings in its response.
func (e *adminCommand) community(method string, t target, in any) error {
	response, err := e.node.call(e.Context.Context, method, t, in)
	if err != nil {
		return err
	}
	return printResult(e, response, func(w io.Writer, c *engine.CommunitySettings) error {
		return terminal.WriteFields(w, "name", c.Name, "logo", c.Logo, "contact", c.Contact, "registration", c.Registration,
			"create rooms", c.CreateRooms, "mention everyone", c.MentionEveryone)
	})
}

// maxImage keeps a wrong file from filling the memory. The node has a limit of its own.
const maxImage = 256 << 20

func readImage(name string) (image client.Raw, err error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close() //nolint:errcheck // it is only read
	return io.ReadAll(io.LimitReader(f, maxImage))
}

func emojiCommand() *cli.Command {
	emoji := func(e *adminCommand) target { return collection("emoji").item("emoji", e.Args().First()) }
	return group("emoji", "custom emoji", "emoji add party party.gif",
		newCommand(&cli.Command{
			Name: "add", Usage: "add or replace a custom emoji", ArgsUsage: "NAME FILE",
			Description: "People write it as :NAME:. A name has 2 to 30 characters of a-z, 0-9, _, + and -.\n\nExample:\n   klatch admin emoji add party party.gif",
		}, func(e *adminCommand) error {
			image, err := readImage(e.Args().Get(1))
			if err != nil {
				return err
			}
			return e.change("PUT", emoji(e), image, "the emoji %s is added", e.Args().First())
		}),
		newCommand(&cli.Command{
			Name: "list", Usage: "list the custom emoji", Description: "Example:\n   klatch admin emoji list",
		}, func(e *adminCommand) error {
			return writeList(e, collection("emoji").onePage(), []terminal.Column[engine.CustomEmoji]{
				{Title: "NAME", Cell: func(c *engine.CustomEmoji) string { return c.Name }},
				{Title: "URL", Cell: func(c *engine.CustomEmoji) string { return c.URL }},
			})
		}),
		newCommand(&cli.Command{
			Name: "remove", Usage: "remove a custom emoji", ArgsUsage: "NAME",
			Description: "Messages and reactions then show its name.\n\nExample:\n   klatch admin emoji remove party",
		}, func(e *adminCommand) error {
			return e.change("DELETE", emoji(e), nil, "the emoji %s is removed", e.Args().First())
		}))
}
