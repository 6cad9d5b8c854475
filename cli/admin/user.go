package admin

import (
	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/features/accounts"
)

func userCommand() *cli.Command {
	return group("user", "accounts: create, show, change, delete", "user show ada",
		userAddCommand(), userImportCommand(), declared("list"), declared("show"), userRenameCommand(), userPasswordCommand(), declared("link"), userRoleCommand(),
		userDisableCommand(), userEnableCommand(), declared("sessions"), userRevokeCommand(), userExportCommand(), userDeleteCommand())
}

type adminAccount = accounts.AccountText
