#!/bin/sh
# Before the package is removed. Debian says "remove" then, and RPM 0; on an upgrade both say
# something else. The data and the user klatch, who owns it, stay.
set -e
case "$1" in
remove | 0) ;;
*) exit 0 ;;
esac
[ -d /run/systemd/system ] || exit 0
systemctl disable --now klatch.service klatch.socket klatch-backup.timer klatch-livekit.service || true
