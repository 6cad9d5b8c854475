package picture

import (
	"bufio"
	"encoding/binary"
	"io"
	"slices"
)

// track is what the box trak says about its samples.
type track struct {
	handler       string
	ordinary      bool // all its codecs are ordinary ones for video
	offsets       box  // of the chunks: stco or co64
	chunks, sizes box  // stsc and stsz
	encrypted     bool // saio refers to more data between the chunks
}

func readTrack(in *source, trak box) (t track, err error) {
	var visit func(parent string) func(box) error
	visit = func(parent string) func(box) error {
		return func(b box) error {
			switch parent + "/" + b.name {
			case "trak/mdia", "mdia/minf", "minf/stbl":
				return eachBox(in, b.content(), visit(b.name))
			case "mdia/hdlr":
				t.handler = string(in.peek(b.body+8, 4))
			case "stbl/stsd":
				t.ordinary = ordinaryVideo(in, b)
			case "stbl/stco", "stbl/co64":
				t.offsets = b
			case "stbl/stsc":
				t.chunks = b
			case "stbl/stsz":
				t.sizes = b
			case "stbl/saio":
				t.encrypted = true
			}
			return nil
		}
	}
	err = eachBox(in, trak.content(), visit("trak"))
	return t, err
}

// videoCodecs are the ordinary ones. The frames of others, such as Motion JPEG, PNG and TIFF, may be image
// files with their own metadata.
var videoCodecs = []string{
	"avc1", "avc3", "hvc1", "hev1", "vvc1", "vvi1", "dva1", "dvav", "dvh1", "dvhe", "av01", "vp08", "vp09", "s263", "h263",
	"apco", "apcs", "apcn", "apch", "ap4h", "ap4x", // ProRes
}

// ordinaryVideo reports whether the box stsd lists only ordinary video codecs.
func ordinaryVideo(in *source, stsd box) (ordinary bool) {
	err := eachBox(in, span{stsd.body + 8, stsd.end}, func(entry box) error { // after version, flags and count
		if ordinary = slices.Contains(videoCodecs, entry.name) || entry.name == "mp4v" && isMPEGVideo(in, entry); !ordinary {
			return io.EOF
		}
		return nil
	})
	return ordinary && err == nil
}

// isMPEGVideo reports whether a sample entry mp4v describes MPEG-1, MPEG-2 or MPEG-4 video. JPEG and PNG
// have the same entry, with another object type (ISO/IEC 14496-1, 7.2.6).
func isMPEGVideo(in *source, entry box) (is bool) {
	const visualFields = 78 // bytes before the entry's boxes
	// A descriptor begins with a tag and a size of up to four bytes.
	content := func(pos int64) int64 {
		n := int64(1)
		for n < 4 && in.bigEndian(pos+n, 1)&0x80 != 0 {
			n++
		}
		return pos + n + 1
	}
	_ = eachBox(in, span{entry.body + visualFields, entry.end}, func(b box) error {
		if b.name != "esds" {
			return nil
		}
		flags := content(b.body+4) + 2 // after the stream's ID; the top three announce rare fields
		object := in.bigEndian(content(flags+1), 1)
		is = in.bigEndian(flags, 1)>>5 == 0 && (object == 0x20 || object >= 0x60 && object <= 0x65 || object == 0x6A)
		return io.EOF
	})
	return is
}

// table reads the numbers of a box, and remembers whether it was too short.
type table struct {
	r     *bufio.Reader
	short bool
}

func openTable(in *source, b box) *table {
	t := &table{r: bufio.NewReaderSize(in.section(b.content()), int(min(b.end-b.body, windowSize)))}
	t.next() // version and flags
	return t
}

func (t *table) next() int64 {
	b, err := t.r.Peek(4)
	if err != nil {
		t.short = true
		return 0
	}
	n := binary.BigEndian.Uint32(b)
	_, _ = t.r.Discard(4) // they are buffered
	return int64(n)
}

// eachChunk calls visit for each run of samples (ISO/IEC 14496-12, 8.7). The size is not exact for audio
// with a constant sample size, which old QuickTime files give in other units than bytes.
func (t track) eachChunk(in *source, visit func(chunk span, exact bool)) error {
	offsets, runs, sizes := openTable(in, t.offsets), openTable(in, t.chunks), openTable(in, t.sizes)
	count, runsLeft, constant := offsets.next(), runs.next(), sizes.next()
	samplesLeft := sizes.next()
	var perChunk, nextRun int64
	if runsLeft > 0 {
		nextRun = runs.next()
	}
	for chunk := int64(1); chunk <= count; chunk++ {
		if runsLeft > 0 && chunk == nextRun {
			perChunk, _ = runs.next(), runs.next()
			if runsLeft--; runsLeft > 0 {
				nextRun = runs.next()
			}
		}
		from := offsets.next()
		if t.offsets.name == "co64" {
			from = min(from, 1<<28)<<32 | offsets.next()
		}
		samples := min(perChunk, samplesLeft)
		samplesLeft -= samples
		size := min(samples, 1<<30) * min(constant, 1<<30)
		for ; constant == 0 && samples > 0 && !sizes.short; samples-- {
			size += sizes.next()
		}
		if offsets.short || runs.short || sizes.short {
			return io.ErrUnexpectedEOF
		}
		visit(span{from, from + size}, constant == 0 || t.handler != "soun")
	}
	if offsets.short || sizes.short || samplesLeft > 0 || runsLeft > 0 {
		return errLayout
	}
	return nil
}

// movie cleans the box moov.
func (c *boxCleaner) movie(moov box) error {
	err := eachBox(c.in, moov.content(), func(b box) error {
		c.fragmented = c.fragmented || b.name == "mvex"
		return nil
	})
	if err != nil {
		return err
	}
	return eachBox(c.in, moov.content(), func(b box) error {
		switch b.name {
		case "trak":
			return c.track(b)
		case "cmov": // compressed
			return errLayout
		case "mvhd", "mvex", "iods", "pssh", "ctab":
		default:
			c.dashcam = c.dashcam || b.name == "gps "
			c.free(b)
		}
		return nil
	})
}

// track protects the samples of a track, or removes a track of data: the route of an action camera, or the
// sensors of a phone.
func (c *boxCleaner) track(trak box) error {
	t, err := readTrack(c.in, trak)
	if err != nil {
		return err
	}
	wanted := true
	switch t.handler {
	case "vide", "pict", "auxv":
		c.hasMedia, c.kept = true, c.kept || !t.ordinary
	case "soun", "tmcd":
		c.hasMedia = true
	case "text", "sbtl", "subt", "clcp", "subp": // drones and dashcams write their location as subtitles
		c.kept = true
	case "meta", "camm", "data", "hint":
		wanted = c.fragmented // where its samples are not located
		c.kept = c.kept || wanted
	default:
		c.kept = true
	}
	err = t.eachChunk(c.in, func(chunk span, exact bool) {
		if len(c.starts) == maxNeeded {
			c.failed = true
			return
		}
		if c.starts = append(c.starts, chunk.from); wanted && exact {
			c.need(chunk)
		} else if wanted {
			c.inexact = append(c.inexact, chunk.from)
		}
	})
	if !wanted {
		c.free(trak)
		return nil
	}
	if err != nil || t.encrypted {
		c.opaque = true
	}
	return c.freeMetadata(trak)
}

// freeMetadata frees the boxes of metadata in a track or a fragment.
func (c *boxCleaner) freeMetadata(parent box) error {
	return eachBox(c.in, parent.content(), func(b box) error {
		switch {
		case b.name == "udta", b.name == "meta", b.name == "free", b.name == "skip", b.name == "uuid" && parent.name != "traf":
			c.free(b)
		case slices.Contains([]string{"trak/mdia", "mdia/minf", "moof/traf"}, parent.name+"/"+b.name):
			return c.freeMetadata(b)
		}
		return nil
	})
}

// needInexact protects each chunk of unknown size up to the next chunk, or the end of its box.
func (c *boxCleaner) needInexact() {
	for _, s := range c.data {
		c.starts = append(c.starts, s.end)
	}
	slices.Sort(c.starts)
	for _, from := range c.inexact {
		end := c.in.size
		if i, _ := slices.BinarySearch(c.starts, from+1); i < len(c.starts) {
			end = c.starts[i]
		}
		c.need(span{from, end})
	}
	c.kept = c.kept || c.dashcam && len(c.inexact) > 0
}

func boxTracks(in *source) (audio, video bool) {
	_ = eachBox(in, span{0, in.size}, func(moov box) error {
		if moov.name != "moov" {
			return nil
		}
		_ = eachBox(in, moov.content(), func(b box) error {
			if b.name == "trak" {
				t, _ := readTrack(in, b)
				audio, video = audio || t.handler == "soun", video || t.handler == "vide"
			}
			return nil
		})
		return io.EOF
	})
	return audio, video
}
