package node

import (
	"github.com/klatch-chat/klatch/cluster/filesync"
	"github.com/klatch-chat/klatch/storage/files"
)

var fileMetrics = []metric[files.Stats]{
	gauge("files", "Stored files, each content once.",
		func(s files.Stats) float64 { return float64(s.Files) }),
	gauge("files_bytes", "Size of the stored files.",
		func(s files.Stats) float64 { return float64(s.Bytes) }),
	gauge("uploads", "Uploads that can still be completed or posted.",
		func(s files.Stats) float64 { return float64(s.Uploads) }),
	counter("uploads_refused", "Files that were refused: too large, over a quota, or a full disk.",
		func(s files.Stats) float64 { return float64(s.Refused) }),
	counter("files_damaged", "Files on this node's disk that did not match their hash. In a cluster the node fetches them again.",
		func(s files.Stats) float64 { return float64(s.Damaged) }),
}

var fileSyncMetrics = []metric[filesync.Stats]{
	gauge("cluster_files_missing", "Files that messages refer to and this node still lacks.",
		func(s filesync.Stats) float64 { return float64(s.Missing) }),
	counter("cluster_files_copied", "Files copied from other nodes.",
		func(s filesync.Stats) float64 { return float64(s.Copied) }),
	counter("cluster_files_copied_bytes", "Bytes of files copied from other nodes.",
		func(s filesync.Stats) float64 { return float64(s.CopiedBytes) }),
}
