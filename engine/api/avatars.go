package api

import (
	"cmp"
	"net/http"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/appusers"
	"github.com/klatch-chat/klatch/internal/features/community"
)

// avatarCache is for addresses that change with the picture.
const avatarCache = "private, max-age=31536000, immutable"

func (s *server) setAvatar(w http.ResponseWriter, r *request) (reply, error) {
	picture, err := s.pictureOf(r)
	if err != nil {
		return reply{}, err
	}
	u, receipt, err := community.SetAvatar(r.Context(), s.engine, r.who, picture)
	return s.avatarReply(w, r, u, receipt, err)
}

// setUserAvatar counts the image against no quota of the caller, who sets those of all users.
func (s *server) setUserAvatar(w http.ResponseWriter, r *request) (reply, error) {
	u, err := s.engine.FindUser(r.PathValue("user"))
	if err := cmp.Or(appusers.Authorize(s.engine, r.who), err); err != nil {
		return reply{}, err
	}
	if s.Files == nil {
		return reply{}, errNoUploads
	}
	image, err := s.Files.Avatar(r.Context(), r.Body)
	if err != nil {
		return reply{}, err
	}
	receipt, err := appusers.SetUserAvatar(r.Context(), s.engine, r.who, u.ID, image)
	if err == nil {
		u, err = s.engine.Store().User(u.ID)
	}
	return s.avatarReply(w, r, u, receipt, err)
}

func (s *server) setRoomAvatar(w http.ResponseWriter, r *request) (reply, error) {
	id, err := s.engine.FindRoomOf(r.who, r.PathValue("room"))
	if err != nil {
		return reply{}, err
	}
	picture, err := s.pictureOf(r)
	if err != nil {
		return reply{}, err
	}
	v, receipt, err := community.SetRoomAvatar(r.Context(), s.engine, r.who, id, picture)
	return s.avatarReply(w, r, v, receipt, err)
}

func (s *server) avatarReply(w http.ResponseWriter, r *request, body any, receipt engine.Receipt, err error) (reply, error) {
	a, err := wrote(http.StatusOK, body, receipt, err)
	if err == nil {
		err = s.setHeaders(w, r, a)
	}
	return a, err
}

// pictureOf stores a request's body as a small picture.
func (s *server) pictureOf(r *request) (engine.StoredFile, error) {
	if s.Files == nil {
		return engine.StoredFile{}, errNoUploads
	}
	return s.Files.AvatarBy(r.Context(), r.who.User, r.Body)
}

func (s *server) getAvatar(w http.ResponseWriter, r *request) (reply, error) {
	u, err := s.engine.FindUserOf(r.who, r.PathValue("user"))
	var picture engine.FileHash
	if err == nil {
		picture, err = community.AvatarOf(s.engine, u.ID)
	}
	return reply{}, s.serveAvatar(w, r, picture, err)
}

func (s *server) getRoomAvatar(w http.ResponseWriter, r *request) (reply, error) {
	id, err := s.engine.FindRoomOf(r.who, r.PathValue("room"))
	var picture engine.FileHash
	if err == nil {
		picture, err = community.RoomAvatar(s.engine, r.who, id)
	}
	return reply{}, s.serveAvatar(w, r, picture, err)
}

func (s *server) serveAvatar(w http.ResponseWriter, r *request, picture engine.FileHash, err error) error {
	if err == nil && s.Files == nil {
		err = engine.ErrNotFound
	}
	// A signed URL is for one picture, and not for those that replace it.
	if err == nil && r.signed && !strings.HasSuffix(engine.AvatarURL("", engine.ID{}, picture), "?v="+r.URL.Query().Get(versionParameter)) {
		err = engine.ErrNotFound
	}
	if err != nil {
		return err
	}
	// No Content-Type: the server made the image, so its first bytes tell.
	return s.serveContent(w, r, engine.StoredFile{Hash: picture, Size: unknownSize}, http.Header{"Cache-Control": {avatarCache}})
}
