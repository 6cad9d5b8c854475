package realtime

import (
	"github.com/klatch-chat/klatch/engine"
)

// post hands a message to the engine, and another goroutine answers. While postsAtOnce
// posts are being committed it waits. Then no frame is read, and TCP slows the client down.
func (c *connection) post(f *frame) (any, error) {
	if err := c.handler.engine.AdmitPost(); err != nil {
		return nil, err
	}
	room, err := c.room(f)
	if err != nil {
		return nil, err
	}
	replyTo, err := optional("reply_to", f.ReplyTo)
	if err != nil {
		return nil, err
	}
	files, err := attachments(f)
	if err != nil {
		return nil, err
	}
	data, err := c.appData(f)
	if err != nil {
		return nil, err
	}
	n := engine.NewMessage{
		Room:        room,
		Nonce:       f.Nonce,
		ReplyTo:     replyTo,
		Data:        data,
		Attachments: files,
		Stream:      f.Stream,
		ThreadOnly:  f.ThreadOnly,
		Writer:      f.Writer,
	}
	if f.Body != nil {
		n.Body = *f.Body
	}

	if c.posts == nil {
		c.posts = make(chan struct{}, postsAtOnce)
	}
	c.posts <- struct{}{}
	ref := f.Ref // the callback must not keep the frame
	c.handler.engine.PostAsync(c.who, n, func(m engine.Message, receipt engine.Receipt, err error) {
		<-c.posts
		if err != nil {
			c.fail(ref, err)
			return
		}
		if m.Stream == engine.StreamOpen {
			c.handler.engine.HoldStream(m.ID, &c.writer)
		}
		c.link.tell(ref, &postAck{typeAck, ref, m.ID, m.At, receipt.Cursor(), receipt.Durability})
	})
	return nil, nil
}

// attachments returns the files of a post; nil for none.
func attachments(f *frame) ([]engine.NewAttachment, error) {
	if len(f.Attachments) == 0 {
		return nil, nil
	}
	files := make([]engine.NewAttachment, len(f.Attachments))
	for i, a := range f.Attachments {
		id, err := optional("attachments", a.ID)
		if err != nil {
			return nil, err
		}
		files[i] = engine.NewAttachment{Upload: id, Description: a.Description}
	}
	return files, nil
}

// appData returns the data of a post as JSON, whatever the format of the connection.
func (c *connection) appData(f *frame) (string, error) {
	v, err := c.link.value(f.Data)
	if err != nil {
		return "", err
	}
	if v == nil {
		return "", nil
	}
	b := jsonBuffers.Get().(*jsonBuffer)
	defer b.free()
	return string(b.encode(v)), nil
}
