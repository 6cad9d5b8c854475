package admin

import "github.com/urfave/cli/v2"

func providerCommand() *cli.Command {
	return group("provider", "links between accounts and the OpenID Connect provider", "provider show ada",
		declared("show"), declared("link"), providerUnlinkCommand())
}

func providerUnlinkCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "unlink", Usage: "stop the provider from opening an account", ArgsUsage: "USER",
		Description: "The account's sessions from the provider end, and so does a role that the provider granted. The person's next sign-in at the provider creates a new account.\n\n" +
			"Example:\n   klatch admin provider unlink ada",
	}, func(e *adminCommand) error {
		user := e.Args().First()
		a, err := fetch[adminAccount](e, resource("user", user))
		if err != nil {
			return err
		}
		hint := ""
		if !a.Password && !a.Deleted {
			hint = ", and has no password: set one with klatch admin user link " + a.Username
		}
		return e.change("DELETE", resource("user", user).part("provider"), nil, "%s is not linked to the provider%s", user, hint)
	})
}
