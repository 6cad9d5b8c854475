package picture

import (
	"bytes"
	"encoding/binary"
	"strings"
	"testing"
)

// The files here are built byte by byte. Their metadata says SECRET, and samples that no test decodes say MEDIA.
const secret, media = "SECRET", "MEDIA"

type sample struct {
	name, file string
	want       Info
	kept       bool // the sender is warned
	stays      bool // the secret is not removed
}

func be16(n int) string { return string(binary.BigEndian.AppendUint16(nil, uint16(n))) }
func le32(n int) string { return string(binary.LittleEndian.AppendUint32(nil, uint32(n))) }

func be32(numbers ...int) string {
	var b []byte
	for _, n := range numbers {
		b = binary.BigEndian.AppendUint32(b, uint32(n))
	}
	return string(b)
}

func zero(n int) string { return strings.Repeat("\x00", n) }

func segmentOf(marker byte, body string) string { return string(jpegSegment(marker, []byte(body))) }

// oddJPEG is a grey image of 16 by 8 pixels with the sampling 2x2,1x1,1x2, which package jpeg refuses.
func oddJPEG(metadata string) string {
	oneCode := "\x01" + zero(16)
	return "\xFF\xD8" + metadata + segmentOf(0xDB, "\x00"+strings.Repeat("\x01", 64)) +
		segmentOf(markerSOF0, "\x08\x00\x08\x00\x10\x03\x01\x22\x00\x02\x11\x00\x03\x12\x00") +
		segmentOf(markerDHT, "\x00"+oneCode+"\x10"+oneCode) +
		segmentOf(markerSOS, "\x03\x01\x00\x02\x00\x03\x00\x00\x3F\x00") + "\x00\x03\xFF\xD9"
}

func boxOf(name string, content ...string) string {
	all := strings.Join(content, "")
	return be32(8+len(all)) + name + all
}

// trackOf has one chunk, with one sample.
func trackOf(handler string, offset, size int) string {
	return boxOf("trak", boxOf("udta", secret), boxOf("mdia", boxOf("hdlr", zero(8), handler, zero(13)), boxOf("minf", boxOf("stbl",
		boxOf("stsd", be32(0, 1), boxOf("avc1")), boxOf("stsc", be32(0, 1, 1, 1, 1)), boxOf("stsz", be32(0, 0, 1, size)), boxOf("stco", be32(0, 1, offset))))))
}

// movieOf has MEDIA at offset 24 and SECRET at 29.
func movieOf(brand string, moov ...string) string {
	return boxOf("ftyp", brand, zero(4)) + boxOf("mdat", media, secret) + boxOf("moov", moov...)
}

// videoOf is a movie whose track has these sample entries.
func videoOf(entries ...string) string {
	return movieOf("isom", boxOf("trak", boxOf("mdia", boxOf("hdlr", zero(8), "vide", zero(13)), boxOf("minf", boxOf("stbl",
		boxOf("stsd", be32(0, len(entries)), strings.Join(entries, "")),
		boxOf("stsc", be32(0, 1, 1, 1, 1)), boxOf("stsz", be32(0, 0, 1, 5)), boxOf("stco", be32(0, 1, 24)))))))
}

func mp4vOf(objectType string) string {
	return boxOf("mp4v", zero(78), boxOf("esds", zero(4), "\x03\x80\x80\x80\x06\x00\x01\x00\x04\x01", objectType))
}

func elementOf(id int, content ...string) string {
	all := strings.Join(content, "")
	return strings.TrimLeft(be32(id), "\x00") + be16(0x4000|len(all)) + all
}

// recordingOf has a segment and a cluster of unknown size, like the recordings of browsers.
func recordingOf(docType string, trackType byte, rest ...string) string {
	return elementOf(idEBML, elementOf(0x4282, docType)) + be32(idSegment) + "\xFF" +
		elementOf(idSeekHead, elementOf(0x4DBB, elementOf(idSeekID, be32(idTags)))) +
		elementOf(idInfo, elementOf(idCRC, "1234"), elementOf(idTitle, secret)) + elementOf(idVoid, secret) +
		elementOf(idTracks, elementOf(idTrackEntry, elementOf(idTrackType, string(trackType)),
			elementOf(idTrackName, secret), elementOf(idCodec, "V_VP9"))) +
		be32(idCluster) + "\xFF" + elementOf(0xA3, media) + strings.Join(rest, "")
}

func pageOf(flags byte, body string, continued bool) string {
	sizes := strings.Repeat("\xFF", len(body)/255)
	if !continued {
		sizes += string([]byte{byte(len(body) % 255)})
	}
	return "OggS\x00" + string([]byte{flags}) + zero(20) + string([]byte{byte(len(sizes))}) + sizes + body
}

// tiffOf is a grey image of 5 by 1 pixels, with a GPS directory, XMP, and data that nothing refers to.
func tiffOf(lastTag int, unused string) string {
	entry := func(tag, kind, count, value int) string { return be16(tag) + be16(kind) + be32(count, value) }
	short := func(tag, value int) string { return entry(tag, 3, 1, value<<16) }
	return "MM\x00*" + be32(44+len(unused)) + media + "\x00" + secret + secret + // at 8, 14 and 20
		be16(1) + entry(2, 2, 6, 14) + be32(0) + unused + // at 26
		be16(10) + short(tagWidth, 5) + short(tagHeight, 1) + short(258, 8) + short(tagPhotometric, 1) + short(tagStripOffsets, 8) +
		short(tagOrientation, 6) + short(tagStripSizes, 5) + entry(700, 1, 6, 20) + entry(tagGPS, 4, 1, 26) + short(lastTag, 1) + be32(0)
}

func builtSamples(t testing.TB) []sample {
	t.Helper()
	jpg, gif, heic := string(read(t, "baseline.jpg")), string(read(t, "animated.gif")), string(read(t, "phone.heic"))
	exif := segmentOf(markerAPP1, string(exifHeader)+string(orientation(6).tiff())+secret)
	turned := Info{Type: "image/jpeg", Width: 48, Height: 64}
	photo := Info{Type: "image/heic", Width: 64, Height: 48}
	video, sound := trackOf("vide", 24, 5), trackOf("soun", 24, 5)
	constantSound := strings.Replace(sound, "stsz"+be32(0, 0), "stsz"+be32(0, 1), 1)
	mp4 := Info{Type: "video/mp4"}
	fragment := boxOf("moof", boxOf("traf", boxOf("udta", secret))) + boxOf("mdat", media)
	fragmented := func(tracks string) string {
		return boxOf("ftyp", "iso5", zero(4)) + boxOf("moov", tracks, boxOf("mvex")) + fragment
	}
	tags := elementOf(idTags, strings.Repeat(secret, 30))
	xmp := "\x21\xFF\x0bXMP DataXMP<x>" + secret + "</x>\x01"
	for i := 255; i >= 0; i-- { // any way through this ramp ends at the terminator
		xmp += string([]byte{byte(i)})
	}
	frames := strings.Repeat("\xFF\xFB\x10\x00"+media+zero(95), 4)
	flac := "fLaC" + be32(34) + zero(34) + "\x84\x00\x00\x06" + secret + "\xFF\xF8" + media
	mdat := bytes.LastIndex([]byte(heic), []byte("mdat")) - 4
	return []sample{
		{name: "JPEG with stray bytes", file: jpg[:20] + "\x00\x00" + exif + secret + jpg[20:], want: turned},
		{name: "JPEG with fill bytes", file: jpg[:20] + "\xFF\xFF" + exif + jpg[20:len(jpg)-2] + "\xFF\xFF\xFF\xD9" + secret, want: turned},
		{name: "JPEG with odd sampling", file: oddJPEG(exif), want: Info{Type: "image/jpeg", Width: 8, Height: 16}},
		{name: "JPEG with MPF and a video", want: turned,
			file: jpg[:2] + exif + segmentOf(markerAPP2, "MPF\x00"+secret) + jpg[2:] + oddJPEG(exif) + boxOf("udta", secret)},
		{name: "JPEG without its end", file: jpg[:2] + exif + jpg[2:len(jpg)-2] + secret, want: turned, kept: true, stays: true},
		{name: "GIF with XMP", file: gif[:len(gif)-1] + xmp + "\x00\x21\xFE\x06" + secret + "\x00\x3B" + secret,
			want: Info{Type: "image/gif", Width: 64, Height: 48, Animated: true}},
		{name: "TIFF", file: tiffOf(40091, secret), want: Info{Type: "image/tiff", Width: 1, Height: 5}},
		{name: "GeoTIFF", file: tiffOf(34735, ""), want: Info{Type: "image/tiff", Width: 1, Height: 5}, kept: true},
		{name: "DNG", file: tiffOf(tagDNGVersion, ""), want: Info{Type: "image/tiff"}, kept: true},
		{name: "GIF without an image", file: "GIF89a\x01\x00\x01\x00\x00\x00\x00;" + secret, want: Info{Type: "image/gif", Width: 1, Height: 1}, kept: true, stays: true},
		{name: "BigTIFF", file: "II+\x00\x08\x00\x00\x00" + secret, want: Info{Type: "image/tiff"}, kept: true, stays: true},
		{name: "motion photo", file: heic + boxOf("mpvd", boxOf("udta", secret)) + boxOf("sefd", secret), want: photo},
		{name: "motion photo in mdat", file: heic[:mdat] + zero(4) + heic[mdat+4:] + secret, want: photo},
		{name: "MP4 with a trailer", file: movieOf("isom", video, boxOf("meta", secret)) + boxOf("free", secret) + "\x00\x00\x00\x02" + secret, want: mp4},
		{name: "MP4 with a GPS track", file: movieOf("isom", video, trackOf("meta", 29, 6)), want: mp4},
		{name: "MP4 with uncompressed audio", file: movieOf("isom", constantSound, trackOf("meta", 29, 6)), want: Info{Type: "audio/mp4"}},
		{name: "MP4 with subtitles", file: movieOf("isom", video, trackOf("sbtl", 29, 6)), want: mp4, kept: true, stays: true},
		{name: "MP4 with samples in a free box", file: strings.Replace(movieOf("isom", video), "mdat", "free", 1), want: mp4, kept: true, stays: true},
		{name: "MP4 without an index", file: movieOf("isom"), want: mp4, kept: true, stays: true},
		{name: "MPEG-4 video", file: videoOf(mp4vOf("\x20")), want: mp4},
		{name: "JPEG frames as mp4v", file: videoOf(mp4vOf("\x6C")), want: mp4, kept: true},
		{name: "PNG frames in the second sample entry", file: videoOf(boxOf("avc1"), boxOf("png "), boxOf("avc1")), want: mp4, kept: true},
		{name: "fragmented MP4", file: fragmented(trackOf("soun", 0, 0)), want: Info{Type: "audio/mp4"}},
		{name: "fragmented MP4 with a GPS track", file: fragmented(trackOf("vide", 0, 0) + trackOf("meta", 0, 0)), want: mp4, kept: true},
		{name: "M4A", file: movieOf("M4A ", sound, boxOf("udta", secret)), want: Info{Type: "audio/x-m4a"}},
		{name: "video with the brand of audio", file: movieOf("MSNV", sound, video), want: mp4},
		{name: "CR3", file: movieOf("crx ", video), want: Info{Type: "image/x-canon-cr3"}, kept: true, stays: true},
		{name: "WebM voice memo", file: recordingOf("webm", trackAudio, tags), want: Info{Type: "audio/webm"}},
		{name: "Matroska", file: recordingOf("matroska", trackVideo, elementOf(idTags, secret), tags), want: Info{Type: "video/matroska"}},
		{name: "Matroska with an attachment", file: recordingOf("matroska", trackVideo, elementOf(idAttachments, secret)),
			want: Info{Type: "video/matroska"}, kept: true, stays: true},
		{name: "Matroska with chapters", file: recordingOf("matroska", trackVideo, elementOf(idChapters, secret)),
			want: Info{Type: "video/matroska"}, kept: true, stays: true},
		{name: "Matroska with an unusual codec", file: strings.Replace(recordingOf("matroska", trackVideo), "V_VP9", "V_MS/", 1),
			want: Info{Type: "video/matroska"}, kept: true},
		{name: "Opus with long comments", want: Info{Type: "audio/ogg"}, file: pageOf(oggFirstPage, "OpusHead"+zero(11), false) +
			pageOf(0, "OpusTags"+secret+zero(241), true) + pageOf(1, secret, false) + pageOf(0, media, false)},
		{name: "MP3", want: Info{Type: "audio/mpeg"}, file: "ID3\x04\x00\x00" + be32(16) + "TXXX" + be32(6) + zero(2) + secret + frames +
			secret + "APETAGEX" + le32(2000) + le32(38) + zero(16) + "TAG" + secret + zero(119)},
		{name: "MP3 with an inner ID3v2 tag", want: Info{Type: "audio/mpeg"}, kept: true, stays: true,
			file: frames + "ID3\x03\x00\x80" + be32(6) + secret + frames},
		{name: "MP3 with an inner ID3v1 tag", want: Info{Type: "audio/mpeg"}, kept: true, stays: true,
			file: frames + "TAG" + secret + zero(119) + frames},
		{name: "MP3 with TAG by chance", want: Info{Type: "audio/mpeg"}, file: frames + "TAG\x01" + frames},
		{name: "two FLAC files", file: flac + flac, want: Info{Type: "audio/flac"}, kept: true, stays: true},
		{name: "FLAC", file: flac, want: Info{Type: "audio/flac"}},
		{name: "WAV", file: "RIFF" + le32(32) + "WAVEdata" + le32(5) + media + "\x00guan" + le32(6) + secret, want: Info{Type: "audio/wav"}},
		{name: "AIFF", file: "FORM" + be32(32) + "AIFFANNO" + be32(6) + secret + "SSND" + be32(5) + media + "\x00", want: Info{Type: "audio/aiff"}},
		{name: "AVI", file: "RIFF" + le32(20) + "AVI LIST" + secret, want: Info{Type: "video/x-msvideo"}, kept: true, stays: true},
		{name: "PSD", file: "8BPS\x00\x01" + secret, want: Info{Type: "image/vnd.adobe.photoshop"}, kept: true, stays: true},
		{name: "JPEG XL", file: "\xFF\x0A" + secret, want: Info{Type: "image/jxl"}, kept: true, stays: true},
		{name: "SVG", file: `<svg xmlns="http://www.w3.org/2000/svg"/>`, want: Info{Type: "image/svg+xml"}},
		{name: "SVG with a photo", file: `<svg xmlns="http://www.w3.org/2000/svg"><image href="data:image/jpeg;base64,SECRET"/></svg>`,
			want: Info{Type: "image/svg+xml"}, kept: true, stays: true},
		{name: "BMP", file: "BM" + zero(12) + le32(40) + zero(40), want: Info{Type: "image/bmp"}},
		{name: "PDF", file: "%PDF-1.7\n", want: Info{Type: "application/pdf"}},
	}
}
