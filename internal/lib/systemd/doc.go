// Package systemd communicates with a service manager: it reports the state of the service
// (sd_notify(3)), sends signs of life (sd_watchdog_enabled(3)) and takes listening sockets
// (sd_listen_fds(3)). Each is a few lines of text and an environment variable. Without such
// a variable the functions do nothing.
package systemd
