package importer

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/importer/record"
)

// NotDownloaded is the reason for a linked file if Target.Download is nil.
const NotDownloaded = "is only linked, and downloads are off"

// lostFile is an error that costs one file, not the import.
type lostFile struct{ reason, detail string }

func (l *lostFile) Error() string { return l.reason }

var errTooLarge = &lostFile{reason: "is larger than the node's --max-upload"}

const notePrefix = "*File not imported:* "

// noteOf returns the line that stands in a message for a lost file. A later run finds it there, so it
// must not change.
func noteOf(f record.File) string {
	if f.KeepLink {
		return f.URL
	}
	return notePrefix + "`" + strings.ReplaceAll(cmp.Or(oneLine(record.Plain(f.Name), maxTitle), "no name"), "`", "'") + "`"
}

// sendFiles stores the files of the batch that the node lacks. A message names those that are lost.
func (r *runner) sendFiles(ctx context.Context) error {
	outcomes, err := call[[]outcome](ctx, r.Node, stepBatch, batch{Messages: r.messages, More: true})
	for i, o := range outcomes {
		source, m := r.sources[i], &r.messages[i]
		var notes []string
		for j, f := range source.Files {
			var lost *lostFile
			var stored engine.Attachment
			switch {
			case o.Message == expired:
				err = &lostFile{reason: record.WithMessage}
			case o.Stranded:
				err = &lostFile{reason: "belongs to a message that an earlier import has stored in another form: undo that import first"}
			case f.Path == "" && f.URL == "" && f.Content == nil && o.Lacks[j]:
				err = &lostFile{reason: cmp.Or(f.Lost, "is not in the export")}
			case !o.Lacks[j]:
				r.Report.keep(record.KindFile, false)
				continue
			default:
				stored, err = r.sendFile(ctx, f)
			}
			name := oneLine(f.Name, maxTitle)
			if errors.As(err, &lost) && ctx.Err() == nil {
				r.Report.skip(source.Place, record.KindFile, lost.reason, strings.Trim(name+": "+lost.detail, ": "))
				notes, err = append(notes, m.Files[j].Note), nil
			} else if err != nil {
				return fmt.Errorf("%s: file %q: %w", source.Place, name, cmp.Or(ctx.Err(), err))
			} else {
				r.Report.keep(record.KindFile, true)
				m.Files[j].Stored = &stored
			}
		}
		if len(notes) > 0 {
			m.Parts = r.partsOf(strings.TrimLeft(source.Text+"\n\n"+strings.Join(notes, "\n"), "\n"))
		}
	}
	return err
}

// sendFile copies a file to a temporary one first: the node must know its size, and an error of the
// source must not look like one of the node.
func (r *runner) sendFile(ctx context.Context, f record.File) (file engine.Attachment, err error) {
	if f.Path == "" && f.Content == nil && r.Download == nil {
		return file, &lostFile{reason: NotDownloaded}
	}
	if int64(len(f.Content)) > r.MaxUpload {
		return file, errTooLarge
	}
	if f.Path != "" {
		if info, err := fs.Stat(r.Files, f.Path); err == nil && info.Size() > r.MaxUpload {
			return file, errTooLarge
		}
	}
	if r.DryRun {
		return file, nil
	}
	size, err := r.fetch(ctx, f)
	if err != nil {
		return file, err
	}
	query := url.Values{"name": {oneLine(f.Name, 1000)}, "type": {oneLine(f.Type, 200)}, "size": {strconv.FormatInt(size, 10)}}
	saved, err := send[savedFile](ctx, r.Node, stepFile, query, io.NewSectionReader(r.download, 0, size))
	if saved.Refusal != "" {
		err = &lostFile{"is refused by the node", saved.Refusal}
	}
	return saved.File, err
}

func (r *runner) fetch(ctx context.Context, f record.File) (size int64, err error) {
	var from io.ReadCloser
	reason := "cannot be read"
	switch {
	case f.Content != nil:
		from = io.NopCloser(bytes.NewReader(f.Content))
	case f.Path != "":
		from, err = r.Files.Open(f.Path)
	default:
		reason = "could not be downloaded"
		from, err = r.Download(ctx, f)
	}
	if err != nil {
		return 0, &lostFile{reason, err.Error()}
	}
	defer from.Close()
	size, err = io.Copy(io.NewOffsetWriter(r.download, 0), io.LimitReader(from, r.MaxUpload+1))
	switch failed := new(fs.PathError); {
	case errors.As(err, &failed) && failed.Op == "write":
		return 0, scratchError(err)
	case err != nil:
		return 0, &lostFile{reason, err.Error()}
	case size > r.MaxUpload:
		return 0, errTooLarge
	}
	return size, nil
}

// maxEmojiImage is the most bytes of a custom emoji's file. The chats themselves allow less.
const maxEmojiImage = 2 << 20

// sendEmoji adds the custom emoji. Those with the most reactions come first, because a server has a limit.
func (r *runner) sendEmoji(ctx context.Context) error {
	names := slices.Sorted(maps.Keys(r.emoji))
	slices.SortStableFunc(names, func(a, b string) int { return r.reactions[":"+b+":"] - r.reactions[":"+a+":"] })
	for _, name := range names {
		e := r.emoji[name]
		image, err := r.readEmoji(e)
		if err != nil {
			r.Report.skip(e.Place, record.KindEmoji, "cannot be read", name+": "+err.Error())
			continue
		}
		switch o, err := call[emojiOutcome](ctx, r.Node, stepEmoji, emojiRequest{name, image, r.DryRun}); {
		case err != nil:
			return fmt.Errorf("%s: emoji %q: %w", e.Place, name, err)
		case o.Refusal != "":
			r.Report.skip(e.Place, record.KindEmoji, "is refused by the node", name+": "+o.Refusal)
		default:
			r.Report.keep(record.KindEmoji, o.New)
			r.plannedEmoji[":"+name+":"] = r.DryRun
		}
	}
	return nil
}

func (r *runner) readEmoji(e record.Emoji) ([]byte, error) {
	f, err := r.Files.Open(e.Path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	image, err := io.ReadAll(io.LimitReader(f, maxEmojiImage+1))
	if len(image) > maxEmojiImage {
		return nil, errors.New("it is larger than 2 MiB")
	}
	return image, err
}
