#!/usr/bin/env bash
# Builds a release of the present commit in bin/release: programs for Linux and macOS, packages,
# the TypeScript client, checksums, and notes from the changelog. `make release` runs it.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
nfpm=github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.48.0

# The previous release comes from the table of releases, because the first ones have no tags.
previous=$(sed -n 's/^| \(v[0-9.]*\) | [0-9a-f]* |$/\1/p' CHANGELOG.md | tail -n 1)

# Between releases the version is one that Go, npm and both kinds of packages sort between the two.
version=$(git -c versionsort.suffix=- tag --points-at HEAD --sort=version:refname 'v[0-9]*' | tail -n 1)
client=v$(node web/client/pack.mjs --version) # a release's own commit has its number
[[ -n $version || $client == *-dev.* ]] || version=$client
[ -n "$version" ] ||
	version=$(TZ=UTC git log -1 --date=format-local:%Y%m%d%H%M%S --format="${previous%.*}.$((${previous##*.} + 1))-0.%cd-%h")
[ -z "$(git status --porcelain --untracked-files=no)" ] || version+=-dirty
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct) # the date of all files: two builds are the same
export SOURCE_DATE_EPOCH

rm -rf bin/release
mkdir -p bin/release
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

cli/packaging/notices.sh >"$work/NOTICES"

for target in ${PLATFORMS:-linux/amd64 linux/arm64 darwin/amd64 darwin/arm64}; do
	os=${target%/*} arch=${target#*/}
	name=klatch-$version-$os-$arch
	mkdir "$work/$name"
	CGO_ENABLED=0 GOOS=$os GOARCH=$arch go build -trimpath -o "$work/$name/" \
		-ldflags "-s -w -X github.com/klatch-chat/klatch/internal/lib/version.linked=$version" ./cli/klatch
	cp LICENSE "$work/NOTICES" "$work/$name/"
	[ "$os" != linux ] || cp -r docs/systemd "$work/$name/"
	tar --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" -C "$work" -c "$name" |
		gzip -n >"bin/release/$name.tar.gz"
done

export SHARE=$work/share
mkdir "$SHARE"
klatch=$work/klatch-$version-$(go env GOHOSTOS)-$(go env GOHOSTARCH)/klatch
"$klatch" man | gzip -9n >"$SHARE/klatch.1.gz"
"$klatch" completion bash >"$SHARE/klatch.bash"
"$klatch" completion zsh >"$SHARE/_klatch"
"$klatch" completion fish >"$SHARE/klatch.fish"
for ARCH in amd64 arm64; do
	export ARCH VERSION=$version FILES=$work/klatch-$version-linux-$ARCH
	[ -d "$FILES" ] || continue # not in PLATFORMS
	sed -i 's|/usr/local/bin/klatch|/usr/bin/klatch|' "$FILES"/systemd/*.service
	for kind in deb rpm; do
		go run "$nfpm" package --config cli/packaging/nfpm.yaml --packager "$kind" --target bin/release/ >/dev/null
	done
done

[ -d web/node_modules ] || npm --prefix web ci --ignore-scripts --no-audit --no-fund >/dev/null
node web/client/pack.mjs bin/release "${version#v}" >/dev/null

# The notes are the first section of the changelog.
{
	printf '# klatch %s\n\nRead docs/run/upgrade.md before you upgrade. Changes since %s:\n\n' "$version" "$previous"
	awk '/^## / { sections++; next } sections == 1' CHANGELOG.md
} >bin/release/notes.md

cd bin/release
for file in klatch*; do # GitHub renames a file with a tilde, which the packages of a prerelease have
	[[ $file != *~* ]] || mv "$file" "${file//\~/-}"
done
sha256sum klatch* >SHA256SUMS
ls -sh
