package admin

import (
	"io"
	"os"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/features/community"
)

func communityCommand() *cli.Command {
	return group("community", "the community's name, logo and rules", `community set --name "Chess club"`,
		declared("show"), declared("set"),
		newCommand(&cli.Command{
			Name: "logo", Usage: "set the logo from an image", ArgsUsage: "FILE",
			Description: "The word none in place of FILE removes the logo.\n\nExample:\n   klatch admin community logo logo.png",
		}, func(e *adminCommand) error {
			if e.Args().First() == "none" {
				return show(e, "DELETE", collection("community/logo"), nil, writeDetails[*community.SettingsText])
			}
			image, err := readImage(e.Args().First())
			if err != nil {
				return err
			}
			return show(e, "PUT", collection("community/logo"), image, writeDetails[*community.SettingsText])
		}))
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
	return group("emoji", "custom emoji", "emoji add party party.gif",
		newCommand(&cli.Command{
			Name: "add", Usage: "add or replace a custom emoji", ArgsUsage: "NAME FILE",
			Description: "People write it as :NAME:. A name has 2 to 30 characters of a-z, 0-9, _, + and -.\n\nExample:\n   klatch admin emoji add party party.gif",
		}, func(e *adminCommand) error {
			image, err := readImage(e.Args().Get(1))
			if err != nil {
				return err
			}
			return e.change("PUT", collection("emoji").item("emoji", e.Args().First()), image, "the emoji %s is added", e.Args().First())
		}))
}
