#!/usr/bin/env bash
# Prints the licence notices of everything in the binary: Go, the modules, and what the web client bundles.
# It needs only Go. The releases and the Dockerfile put the result beside the binary.
set -euo pipefail
export LC_ALL=C CGO_ENABLED=0
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

# packages prints the module, its folder and the package's folder, for each package of any system.
packages() {
	printf 'Go\t%s\t%s\n' "$(go env GOROOT)" "$(go env GOROOT)"
	for os in linux darwin; do
		GOOS=$os go list -deps -f $'{{if and .Module (not .Module.Main)}}{{.Module.Path}}\t{{.Module.Dir}}\t{{.Dir}}{{end}}' ./cli/klatch
	done
}

# A folder inside a module can have a licence of its own, so this looks from each package up to its module.
files() {
	local module root dir
	while IFS=$'\t' read -r module root dir; do
		local found=
		while [[ $dir == "$root"* ]]; do
			for file in "$dir"/{LICEN[CS]E,COPYING,NOTICE,PATENTS}*; do
				[[ -f $file && $file != *.go ]] || continue
				printf '%s: %s\t%s\n' "$module" "${file#"$root"/}" "$file"
				found=yes
			done
			dir=${dir%/*}
		done
		[ -n "$found" ] || { echo "$module has no licence file in $root" >&2; return 1; }
	done
}

shopt -s nocaseglob
packages | files | sort -u | while IFS=$'\t' read -r title file; do
	printf '==== %s\n\n' "$title"
	cat "$file"
	echo
done
cat web/dist/licenses.txt
