// Package terminal has what all commands share: usage errors, arguments, tables, progress,
// prompts, and text that is safe to print.
package terminal
