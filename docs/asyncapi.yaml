# The WebSocket protocol of klatch, version 1. A test in engine/realtime holds
# this document against the code and against live sessions, both ways.
asyncapi: 3.0.0
id: urn:klatch:realtime:v1
info:
  title: klatch real-time protocol
  version: 1.0.0
  license:
    name: Apache-2.0
    url: https://www.apache.org/licenses/LICENSE-2.0
  description: |
    Rooms, messages and presence over one WebSocket connection.

    **Formats.** A client asks for the subprotocol `klatch.v1.json` (text messages, also when none is asked for) or
    `klatch.v1.cbor` (binary messages, RFC 8949, the same shapes with text as keys). Each message is one object with
    the field `type`. Ids are ULIDs and times RFC 3339 in UTC with milliseconds, as text in both formats. Only the
    `data` of a signal may differ: byte strings of CBOR are base64 (RFC 4648, section 4) in JSON. Unknown fields and,
    from the server, unknown types are to be ignored: later versions may add some. A field that is known must have
    its type.

    **Opening.** The first frame is `hello`, within 10 seconds. Its token is that in the frame, else that of the
    `Authorization: Bearer` header, else, for pages of the server's own origin, the cookie `klatch_session`
    (`klatch_session_8080` where the URL has that port). The answer is `ready`; then comes everything missed since the cursor and a `checkpoint`, or `reset` if that is not
    possible; then what happens.

    **Answers.** The integer `ref` of a frame comes back in its `ack`, `error` or `pong`. Frames may follow each other
    without waiting. All but posts are done one after the other; posts are stored side by side, up to 64 of a
    connection at a time, and acknowledged in their order. A bad frame changes nothing and keeps the
    connection. `typing`, `presence` and `signal` are answered only if they have a `ref`.

    **Delivery.** A session receives the events of all rooms its user is a member of, the user's own included.
    Events are delivered at least once and tell the state of their subject, so that applying one twice does no harm.
    After a reconnect with the cursor of the last `checkpoint` nothing is missing.

    **Read markers.** A session receives the markers of all members. With `markers=direct` in the URL it receives only
    its user's own and those of direct rooms, also when it resumes. A `read` is stored before its `ack`. It gets no `ack`
    if it has no `ref` and `markers=direct` is set, or in Socket.IO if it has no callback. Then it reaches sessions and
    queries at once, but only the newest of a user and room is stored, within 30 seconds, so a crash may lose it.

    **Limits.** Every frame counts against the user's rate (by default 20 a second, 60 at once), except that signals
    have a rate of their own, which is three times as high; past it frames are refused with `rate_limited`, and after
    100 refused in a row the connection is closed. A frame may have 104 KiB by default: six times the longest message, as
    JSON may write a byte as \u00XX, and 8 KiB. A larger one closes the connection with 1009. A user may have 100 connections to a node.

    **Heartbeat.** The server sends a WebSocket ping after `heartbeat.interval_ms` of silence of the client and gives up
    `timeout_ms` later. A client that has heard nothing for both together should reconnect.

    **Close codes.** After every one but 4001, 4002 and 4009 a client reconnects, with backoff, jitter and its cursor.

    | code | meaning |
    | --- | --- |
    | 1000 | the client said goodbye |
    | 1001 | the node is leaving, or cannot serve now |
    | 1007 | a text message was not UTF-8 |
    | 1009 | a frame was too large; do not send it again |
    | 1011 | the server failed; its log has the details |
    | 4001 | unauthorized: there was no valid token |
    | 4002 | protocol error: no hello first, a second one, or text where binary belongs |
    | 4008 | too slow: the client did not read, or said no hello in time |
    | 4009 | replaced or revoked: the token was revoked or has expired, the account was disabled, or it or the address was banned |
    | 4029 | rate limited: too many frames or connections |

    **Socket.IO.** The same protocol is spoken at `/socket.io/` to every client of Socket.IO 3 and 4 (Engine.IO v4, by
    WebSocket and long-polling), in the main namespace. `auth: {token}` takes the place of `hello`, and takes `markers` too; a token in the
    `Authorization` header or, for pages of the server's own origin, in the cookie counts too. Each message of this document
    is an event of its name with its fields as first argument, and the acknowledgement takes the place of `ref`: it is
    `{ok: true, ...}` with the fields of `ack`, or `{ok: false, error: {code, message, retry_after_ms?, errors?}}`.
    Without one, only failures are answered, by the event `error`. Events of the log, `ready` and `checkpoint` have a
    cursor as last argument: connection state recovery works with it on every node, and where `socket.recovered` is false
    after a return, or `reset` comes, load the newest pages. Byte strings in the `data` of a signal are binary
    attachments both ways, ten at most; if there are more, they come as base64. With `recovery: false` in `auth` no event has
    a second argument: some libraries pass it to the handler. A refused connection is `connect_error` with
    `data: {code, retry_after_ms?}`. Where a WebSocket would be closed with 4001, 4002 or 4009 the socket is disconnected by
    the server; else its transport is closed, and the library reconnects.

    **Refused handshakes** are HTTP answers with `application/problem+json`: 403 for an address that is banned, 400 for an unknown value of `markers`, 426 and 400 for what is no WebSocket
    handshake of version 13, 429 and 503 with `Retry-After` where there are too many connections, or the node is leaving,
    has not joined its cluster, or has a full disk.
defaultContentType: application/json

servers:
  node:
    host: localhost:8080
    protocol: ws
    description: Any node; wss behind TLS.

channels:
  session:
    address: /api/v1/ws
    title: A session
    servers:
      - $ref: '#/servers/node'
    bindings:
      ws:
        method: GET
        query:
          type: object
          properties:
            markers:
              type: string
              enum: [all, direct]
              default: all
              description: Whose read markers the session receives. With direct, only the user's own and those of direct rooms.
        headers:
          type: object
          properties:
            Authorization:
              type: string
              description: Bearer TOKEN
            Cookie:
              type: string
              description: klatch_session=TOKEN
            Sec-WebSocket-Protocol:
              type: string
              enum: [klatch.v1.json, klatch.v1.cbor]
    messages:
      client.hello:
        $ref: '#/components/messages/client.hello'
      client.post:
        $ref: '#/components/messages/client.post'
      client.edit:
        $ref: '#/components/messages/client.edit'
      client.delete:
        $ref: '#/components/messages/client.delete'
      client.react:
        $ref: '#/components/messages/client.react'
      client.join:
        $ref: '#/components/messages/client.join'
      client.leave:
        $ref: '#/components/messages/client.leave'
      client.history:
        $ref: '#/components/messages/client.history'
      client.search:
        $ref: '#/components/messages/client.search'
      client.read:
        $ref: '#/components/messages/client.read'
      client.typing:
        $ref: '#/components/messages/client.typing'
      client.presence:
        $ref: '#/components/messages/client.presence'
      client.signal:
        $ref: '#/components/messages/client.signal'
      client.ping:
        $ref: '#/components/messages/client.ping'
      server.ready:
        $ref: '#/components/messages/server.ready'
      server.ack:
        $ref: '#/components/messages/server.ack'
      server.error:
        $ref: '#/components/messages/server.error'
      server.pong:
        $ref: '#/components/messages/server.pong'
      server.message:
        $ref: '#/components/messages/server.message'
      server.message_edited:
        $ref: '#/components/messages/server.message_edited'
      server.message_deleted:
        $ref: '#/components/messages/server.message_deleted'
      server.reaction:
        $ref: '#/components/messages/server.reaction'
      server.room_created:
        $ref: '#/components/messages/server.room_created'
      server.room_updated:
        $ref: '#/components/messages/server.room_updated'
      server.room_deleted:
        $ref: '#/components/messages/server.room_deleted'
      server.member_joined:
        $ref: '#/components/messages/server.member_joined'
      server.member_left:
        $ref: '#/components/messages/server.member_left'
      server.read:
        $ref: '#/components/messages/server.read'
      server.typing:
        $ref: '#/components/messages/server.typing'
      server.user_updated:
        $ref: '#/components/messages/server.user_updated'
      server.presence:
        $ref: '#/components/messages/server.presence'
      server.signal:
        $ref: '#/components/messages/server.signal'
      server.checkpoint:
        $ref: '#/components/messages/server.checkpoint'
      server.reset:
        $ref: '#/components/messages/server.reset'

operations:
  hello:
    action: receive
    summary: 'Opens the session; the first frame, once.'
    channel:
      $ref: '#/channels/session'
    messages:
      - $ref: '#/channels/session/messages/client.hello'
    reply:
      channel:
        $ref: '#/channels/session'
      messages:
        - $ref: '#/channels/session/messages/server.ready'
        - $ref: '#/channels/session/messages/server.reset'
        - $ref: '#/channels/session/messages/server.error'
  post:
    action: receive
    summary: Posts a message. Acknowledged when it is stored and told to all.
    channel:
      $ref: '#/channels/session'
    messages:
      - $ref: '#/channels/session/messages/client.post'
    reply:
      channel:
        $ref: '#/channels/session'
      messages:
        - $ref: '#/channels/session/messages/server.ack'
        - $ref: '#/channels/session/messages/server.error'
  edit:
    action: receive
    summary: Replaces the body of an own message.
    channel:
      $ref: '#/channels/session'
    messages:
      - $ref: '#/channels/session/messages/client.edit'
    reply:
      channel:
        $ref: '#/channels/session'
      messages:
        - $ref: '#/channels/session/messages/server.ack'
        - $ref: '#/channels/session/messages/server.error'
  delete:
    action: receive
    summary: 'Takes a message away: an own one or, for moderators, any.'
    channel:
      $ref: '#/channels/session'
    messages:
      - $ref: '#/channels/session/messages/client.delete'
    reply:
      channel:
        $ref: '#/channels/session'
      messages:
        - $ref: '#/channels/session/messages/server.ack'
        - $ref: '#/channels/session/messages/server.error'
  react:
    action: receive
    summary: 'Adds the user''s reaction to a message, or removes it.'
    channel:
      $ref: '#/channels/session'
    messages:
      - $ref: '#/channels/session/messages/client.react'
    reply:
      channel:
        $ref: '#/channels/session'
      messages:
        - $ref: '#/channels/session/messages/server.ack'
        - $ref: '#/channels/session/messages/server.error'
  join:
    action: receive
    summary: Makes the user a member of a public room.
    channel:
      $ref: '#/channels/session'
    messages:
      - $ref: '#/channels/session/messages/client.join'
    reply:
      channel:
        $ref: '#/channels/session'
      messages:
        - $ref: '#/channels/session/messages/server.ack'
        - $ref: '#/channels/session/messages/server.error'
  leave:
    action: receive
    summary: Ends the membership.
    channel:
      $ref: '#/channels/session'
    messages:
      - $ref: '#/channels/session/messages/client.leave'
    reply:
      channel:
        $ref: '#/channels/session'
      messages:
        - $ref: '#/channels/session/messages/server.ack'
        - $ref: '#/channels/session/messages/server.error'
  history:
    action: receive
    summary: 'Asks for a page of a room: the newest, or that before, after or around a message.'
    channel:
      $ref: '#/channels/session'
    messages:
      - $ref: '#/channels/session/messages/client.history'
    reply:
      channel:
        $ref: '#/channels/session'
      messages:
        - $ref: '#/channels/session/messages/server.ack'
        - $ref: '#/channels/session/messages/server.error'
  search:
    action: receive
    summary: 'Finds messages in the user''s rooms, newest first; with in:, in any room that they may read.'
    channel:
      $ref: '#/channels/session'
    messages:
      - $ref: '#/channels/session/messages/client.search'
    reply:
      channel:
        $ref: '#/channels/session'
      messages:
        - $ref: '#/channels/session/messages/server.ack'
        - $ref: '#/channels/session/messages/server.error'
  read:
    action: receive
    summary: 'Moves the user''s read marker to a message, never backwards.'
    channel:
      $ref: '#/channels/session'
    messages:
      - $ref: '#/channels/session/messages/client.read'
    reply:
      channel:
        $ref: '#/channels/session'
      messages:
        - $ref: '#/channels/session/messages/server.ack'
        - $ref: '#/channels/session/messages/server.error'
  typing:
    action: receive
    summary: Tells a room that the user types. Send it again every few seconds.
    channel:
      $ref: '#/channels/session'
    messages:
      - $ref: '#/channels/session/messages/client.typing'
    reply:
      channel:
        $ref: '#/channels/session'
      messages:
        - $ref: '#/channels/session/messages/server.ack'
        - $ref: '#/channels/session/messages/server.error'
  presence:
    action: receive
    summary: Sets how the user of this session wants to be seen.
    channel:
      $ref: '#/channels/session'
    messages:
      - $ref: '#/channels/session/messages/client.presence'
    reply:
      channel:
        $ref: '#/channels/session'
      messages:
        - $ref: '#/channels/session/messages/server.ack'
        - $ref: '#/channels/session/messages/server.error'
  signal:
    action: receive
    summary: 'Sends an application''s own event to the sessions of a room. It is not stored.'
    channel:
      $ref: '#/channels/session'
    messages:
      - $ref: '#/channels/session/messages/client.signal'
    reply:
      channel:
        $ref: '#/channels/session'
      messages:
        - $ref: '#/channels/session/messages/server.ack'
        - $ref: '#/channels/session/messages/server.error'
  ping:
    action: receive
    summary: Asks for a pong.
    channel:
      $ref: '#/channels/session'
    messages:
      - $ref: '#/channels/session/messages/client.ping'
    reply:
      channel:
        $ref: '#/channels/session'
      messages:
        - $ref: '#/channels/session/messages/server.pong'
        - $ref: '#/channels/session/messages/server.error'
  tell:
    action: send
    summary: What the server tells of itself.
    channel:
      $ref: '#/channels/session'
    messages:
      - $ref: '#/channels/session/messages/server.ready'
      - $ref: '#/channels/session/messages/server.error'
      - $ref: '#/channels/session/messages/server.message'
      - $ref: '#/channels/session/messages/server.message_edited'
      - $ref: '#/channels/session/messages/server.message_deleted'
      - $ref: '#/channels/session/messages/server.reaction'
      - $ref: '#/channels/session/messages/server.room_created'
      - $ref: '#/channels/session/messages/server.room_updated'
      - $ref: '#/channels/session/messages/server.room_deleted'
      - $ref: '#/channels/session/messages/server.member_joined'
      - $ref: '#/channels/session/messages/server.member_left'
      - $ref: '#/channels/session/messages/server.read'
      - $ref: '#/channels/session/messages/server.typing'
      - $ref: '#/channels/session/messages/server.user_updated'
      - $ref: '#/channels/session/messages/server.presence'
      - $ref: '#/channels/session/messages/server.signal'
      - $ref: '#/channels/session/messages/server.checkpoint'
      - $ref: '#/channels/session/messages/server.reset'

components:
  messages:
    client.hello:
      name: hello
      summary: 'Opens the session; the first frame, once.'
      payload:
        type: object
        required: [type]
        properties:
          type: {const: hello}
          ref: {$ref: '#/components/schemas/Ref'}
          token: {type: string, description: Overrides the header and the cookie.}
          cursor: {$ref: '#/components/schemas/Cursor'}
    client.post:
      name: post
      summary: Posts a message. Acknowledged when it is stored and told to all.
      payload:
        type: object
        required: [type, room, body]
        properties:
          type: {const: post}
          ref: {$ref: '#/components/schemas/Ref'}
          room: {$ref: '#/components/schemas/RoomOrName'}
          body: {type: string, description: 'At most 16 KiB by default, as UTF-8. May be empty if there are attachments.'}
          nonce: {type: string, maxLength: 64, description: 'Makes a repeat harmless: within a day the same post with it is the first one. With another text or reply it is a conflict; in another room it is free.'}
          reply_to: {$ref: '#/components/schemas/Id'}
          data: {description: 'What an app attaches: any value that JSON can hold, at most 4 KiB of it.'}
          attachments:
            type: array
            maxItems: 20
            description: Files that the user has uploaded by REST within a day.
            items:
              type: object
              required: [id]
              properties:
                id: {$ref: '#/components/schemas/Id'}
                description: {type: string, maxLength: 1000, description: For those who do not see the file.}
    client.edit:
      name: edit
      summary: Replaces the body of an own message.
      payload:
        type: object
        required: [type, id, body]
        properties:
          type: {const: edit}
          ref: {$ref: '#/components/schemas/Ref'}
          id: {$ref: '#/components/schemas/Id'}
          body: {type: string, minLength: 1, description: 'At most 16 KiB by default, as UTF-8.'}
    client.delete:
      name: delete
      summary: 'Takes a message away: an own one or, for moderators, any.'
      payload:
        type: object
        required: [type, id]
        properties:
          type: {const: delete}
          ref: {$ref: '#/components/schemas/Ref'}
          id: {$ref: '#/components/schemas/Id'}
    client.react:
      name: react
      summary: 'Adds the user''s reaction to a message, or removes it.'
      payload:
        type: object
        required: [type, id, emoji]
        properties:
          type: {const: react}
          ref: {$ref: '#/components/schemas/Ref'}
          id: {$ref: '#/components/schemas/Id'}
          emoji: {$ref: '#/components/schemas/Emoji'}
          remove: {type: boolean}
    client.join:
      name: join
      summary: Makes the user a member of a public room.
      payload:
        type: object
        required: [type, room]
        properties:
          type: {const: join}
          ref: {$ref: '#/components/schemas/Ref'}
          room: {$ref: '#/components/schemas/RoomOrName'}
    client.leave:
      name: leave
      summary: Ends the membership.
      payload:
        type: object
        required: [type, room]
        properties:
          type: {const: leave}
          ref: {$ref: '#/components/schemas/Ref'}
          room: {$ref: '#/components/schemas/RoomOrName'}
    client.history:
      name: history
      summary: 'Asks for a page of a room: the newest, or that before, after or around a message.'
      payload:
        type: object
        required: [type, room]
        properties:
          type: {const: history}
          ref: {$ref: '#/components/schemas/Ref'}
          room: {$ref: '#/components/schemas/RoomOrName'}
          before: {$ref: '#/components/schemas/Id'}
          after: {$ref: '#/components/schemas/Id'}
          around: {$ref: '#/components/schemas/Id'}
          limit: {type: integer, minimum: 1, maximum: 200, default: 50}
    client.search:
      name: search
      summary: 'Finds messages in the user''s rooms, newest first; with in:, in any room that they may read.'
      payload:
        type: object
        required: [type, q]
        properties:
          type: {const: search}
          ref: {$ref: '#/components/schemas/Ref'}
          q: {type: string, minLength: 1, maxLength: 500, description: 'Words, "phrases", -words and filters, as GET /search takes them.'}
          after: {$ref: '#/components/schemas/Id'}
          limit: {type: integer, minimum: 1, maximum: 200, default: 50}
          utc_offset: {type: integer, minimum: -1440, maximum: 1440, default: 0, description: 'Minutes by which the clock is ahead of UTC, for days in q.'}
    client.read:
      name: read
      summary: 'Moves the user''s read marker to a message, never backwards.'
      payload:
        type: object
        required: [type, room, id]
        properties:
          type: {const: read}
          ref: {$ref: '#/components/schemas/Ref'}
          room: {$ref: '#/components/schemas/RoomOrName'}
          id: {$ref: '#/components/schemas/Id'}
    client.typing:
      name: typing
      summary: Tells a room that the user types. Send it again every few seconds.
      payload:
        type: object
        required: [type, room]
        properties:
          type: {const: typing}
          ref: {$ref: '#/components/schemas/Ref'}
          room: {$ref: '#/components/schemas/RoomOrName'}
    client.presence:
      name: presence
      summary: Sets how the user of this session wants to be seen.
      payload:
        type: object
        required: [type, status]
        properties:
          type: {const: presence}
          ref: {$ref: '#/components/schemas/Ref'}
          status: {type: string, enum: [online, away, busy]}
    client.signal:
      name: signal
      summary: 'Sends an application''s own event to the sessions of a room. It is not stored.'
      payload:
        type: object
        required: [type, room, name]
        properties:
          type: {const: signal}
          ref: {$ref: '#/components/schemas/Ref'}
          room: {$ref: '#/components/schemas/RoomOrName'}
          name: {$ref: '#/components/schemas/SignalName'}
          data: {$ref: '#/components/schemas/SignalData'}
    client.ping:
      name: ping
      summary: Asks for a pong.
      payload:
        type: object
        required: [type]
        properties:
          type: {const: ping}
          ref: {$ref: '#/components/schemas/Ref'}
    server.ready:
      name: ready
      summary: Opens the session.
      payload:
        type: object
        required: [type, user, node, rooms, cursor, resumed, heartbeat]
        properties:
          type: {const: ready}
          user: {$ref: '#/components/schemas/User'}
          node: {type: string, description: The node that serves the session.}
          rooms: {type: array, items: {$ref: '#/components/schemas/Room'}}
          cursor: {$ref: '#/components/schemas/Cursor'}
          resumed: {type: boolean, description: 'The cursor was honoured: everything missed follows, then a checkpoint. The cursor here may lie before the one sent, where this node has not seen all of that yet: remember it.'}
          catching_up: {type: boolean, description: 'What was missed must be read from the log first. Live events follow the first checkpoint without this field. Absent: the session is live at once.'}
          heartbeat: {type: object, required: [interval_ms, timeout_ms], properties: {interval_ms: {type: integer, minimum: 0}, timeout_ms: {type: integer, minimum: 0}}}
          max_message: {type: integer, minimum: 1, description: The most bytes of UTF-8 that the body of a message may have.}
          at: {$ref: '#/components/schemas/Time'}
    server.ack:
      name: ack
      summary: 'A frame is done. The other fields are its result; which, says the type of the frame.'
      payload:
        oneOf:
          - $ref: '#/components/schemas/AckPlain'
          - $ref: '#/components/schemas/AckWrite'
          - $ref: '#/components/schemas/AckPost'
          - $ref: '#/components/schemas/AckJoin'
          - $ref: '#/components/schemas/AckHistory'
          - $ref: '#/components/schemas/AckSearch'
    server.error:
      name: error
      summary: 'A frame was not done, or the connection is about to be closed.'
      payload:
        type: object
        required: [type, code, message]
        properties:
          type: {const: error}
          ref: {$ref: '#/components/schemas/Ref'}
          code: {$ref: '#/components/schemas/Code'}
          message: {type: string, description: A sentence for people.}
          retry_after_ms: {type: integer, minimum: 1}
          errors: {type: array, description: 'With invalid_field and some others: which field, and what is wrong with it.', items: {type: object, required: [field, code], properties: {field: {type: string}, code: {type: string}}}}
    server.pong:
      name: pong
      summary: Answers ping.
      payload:
        type: object
        required: [type]
        properties:
          type: {const: pong}
          ref: {$ref: '#/components/schemas/Ref'}
    server.message:
      name: message
      summary: A message was posted.
      payload:
        type: object
        required: [type, id, room, user, body, at]
        properties:
          type: {const: message}
          id: {$ref: '#/components/schemas/Id'}
          room: {$ref: '#/components/schemas/Id'}
          user: {$ref: '#/components/schemas/Id'}
          body: {type: string, description: Empty when deleted.}
          at: {$ref: '#/components/schemas/Time'}
          nonce: {type: string}
          reply_to: {$ref: '#/components/schemas/Id'}
          edited_at: {$ref: '#/components/schemas/Time'}
          deleted: {type: boolean}
          reactions: {type: array, items: {$ref: '#/components/schemas/ReactionCount'}}
          attachments: {type: array, items: {$ref: '#/components/schemas/Attachment'}}
          mentions: {type: array, items: {$ref: '#/components/schemas/Id'}}
          everyone: {type: boolean, description: The whole room is mentioned.}
          data: {description: What an app has attached.}
          author: {$ref: '#/components/schemas/User', description: 'Who wrote it, unless the session has been sent the name before.'}
    server.message_edited:
      name: message_edited
      summary: A message has new content.
      payload:
        type: object
        required: [type, room, id, user, body, edited_at]
        properties:
          type: {const: message_edited}
          room: {$ref: '#/components/schemas/Id'}
          id: {$ref: '#/components/schemas/Id'}
          user: {$ref: '#/components/schemas/Id'}
          body: {type: string}
          edited_at: {$ref: '#/components/schemas/Time'}
          mentions: {type: array, items: {$ref: '#/components/schemas/Id'}}
          everyone: {type: boolean}
    server.message_deleted:
      name: message_deleted
      summary: A message has gone.
      payload:
        type: object
        required: [type, room, id]
        properties:
          type: {const: message_deleted}
          room: {$ref: '#/components/schemas/Id'}
          id: {$ref: '#/components/schemas/Id'}
          user: {$ref: '#/components/schemas/Id'}
          duplicate: {type: boolean, description: It left because an earlier post with its nonce came from another node.}
    server.reaction:
      name: reaction
      summary: 'A user reacted to a message, or took the reaction back.'
      payload:
        type: object
        required: [type, room, id, user, emoji, count]
        properties:
          type: {const: reaction}
          room: {$ref: '#/components/schemas/Id'}
          id: {$ref: '#/components/schemas/Id'}
          user: {$ref: '#/components/schemas/Id'}
          emoji: {$ref: '#/components/schemas/Emoji'}
          remove: {type: boolean}
          count: {type: integer, minimum: 0, description: Of this emoji now.}
    server.room_created:
      name: room_created
      summary: A room was made with the user in it.
      payload:
        type: object
        required: [type, id, name, topic, private, direct, members]
        properties:
          type: {const: room_created}
          id: {$ref: '#/components/schemas/Id'}
          name: {type: string, description: Empty for direct rooms.}
          topic: {type: string}
          private: {type: boolean}
          direct: {type: boolean}
          members: {type: integer, minimum: 0}
          archived: {type: boolean, description: 'To be read and left, and not changed any more; absent: it is not.'}
          title: {type: string, description: 'What people call the room, in any script; absent: its name.'}
          default: {type: boolean, description: New accounts join the room.}
          avatar: {$ref: '#/components/schemas/Avatar'}
    server.room_updated:
      name: room_updated
      summary: 'A room has another name, topic or privacy, or was archived or opened again; in rooms of more than 250
        members also: another number of members, told once a second.'
      payload:
        type: object
        required: [type, id, name, topic, private, direct, members]
        properties:
          type: {const: room_updated}
          id: {$ref: '#/components/schemas/Id'}
          name: {type: string, description: Empty for direct rooms.}
          topic: {type: string}
          private: {type: boolean}
          direct: {type: boolean}
          members: {type: integer, minimum: 0}
          archived: {type: boolean, description: 'To be read and left, and not changed any more; absent: it is not.'}
          title: {type: string, description: 'What people call the room, in any script; absent: its name.'}
          default: {type: boolean, description: New accounts join the room.}
          avatar: {$ref: '#/components/schemas/Avatar'}
    server.room_deleted:
      name: room_deleted
      summary: 'A room has gone, with its messages.'
      payload:
        type: object
        required: [type, id, room]
        properties:
          type: {const: room_deleted}
          id: {$ref: '#/components/schemas/Id'}
          room: {$ref: '#/components/schemas/Id'}
    server.member_joined:
      name: member_joined
      summary: 'A user came into a room, or has another role there. In rooms of more than 250 members only the user''s own
        sessions are told; the others receive room_updated.'
      payload:
        type: object
        required: [type, room, user]
        properties:
          type: {const: member_joined}
          room: {$ref: '#/components/schemas/Id'}
          user: {$ref: '#/components/schemas/Id'}
          username: {type: string}
          display_name: {type: string}
          avatar: {$ref: '#/components/schemas/Avatar'}
          role: {type: string, enum: [member, moderator, owner]}
          status: {type: string, enum: [online, away, busy, offline], description: Presence on this node.}
    server.member_left:
      name: member_left
      summary: 'A user left a room. In rooms of more than 250 members only the user''s own sessions are told; the others
        receive room_updated. by removed the user; it is their own id if they left.'
      payload:
        type: object
        required: [type, room, user]
        properties:
          type: {const: member_left}
          room: {$ref: '#/components/schemas/Id'}
          user: {$ref: '#/components/schemas/Id'}
          by: {$ref: '#/components/schemas/Id'}
    server.read:
      name: read
      summary: 'A user has read up to a message. In rooms of more than 250 members only the user''s own sessions are told. See also the query parameter markers.'
      payload:
        type: object
        required: [type, room, user, id]
        properties:
          type: {const: read}
          room: {$ref: '#/components/schemas/Id'}
          user: {$ref: '#/components/schemas/Id'}
          id: {$ref: '#/components/schemas/Id'}
    server.typing:
      name: typing
      summary: 'A user types; in rooms of more than 250 members, how many do. Where 32 or more sessions are connected it may wait up to 250 ms.'
      payload:
        type: object
        required: [type, room]
        properties:
          type: {const: typing}
          room: {$ref: '#/components/schemas/Id'}
          user: {$ref: '#/components/schemas/Id'}
          count: {type: integer, minimum: 0}
    server.user_updated:
      name: user_updated
      summary: 'A user has another name. Told to rooms of up to 250 members; others see it when they look the user up.'
      payload:
        type: object
        required: [type, id, username, display_name, role, bot]
        properties:
          type: {const: user_updated}
          id: {$ref: '#/components/schemas/Id'}
          username: {type: string}
          display_name: {type: string}
          role: {type: string, enum: [user, admin]}
          bot: {type: boolean}
          avatar: {$ref: '#/components/schemas/Avatar'}
    server.presence:
      name: presence
      summary: 'A user has another status; of rooms of more than 250 members, how many members are online.'
      payload:
        type: object
        required: [type]
        properties:
          type: {const: presence}
          user: {$ref: '#/components/schemas/Id'}
          status: {type: string, enum: [online, away, busy, offline]}
          room: {$ref: '#/components/schemas/Id'}
          online: {type: integer, minimum: 0}
    server.signal:
      name: signal
      summary: 'An application''s own event.'
      payload:
        type: object
        required: [type, room, user, name]
        properties:
          type: {const: signal}
          room: {$ref: '#/components/schemas/Id'}
          user: {$ref: '#/components/schemas/Id'}
          name: {$ref: '#/components/schemas/SignalName'}
          data: {$ref: '#/components/schemas/SignalData'}
    server.checkpoint:
      name: checkpoint
      summary: Everything before the cursor has been sent. Sent after catching up and with every heartbeat.
      payload:
        type: object
        required: [type, cursor]
        properties:
          type: {const: checkpoint}
          cursor: {$ref: '#/components/schemas/Cursor'}
          catching_up: {type: boolean, description: More of what was missed follows before live events.}
    server.reset:
      name: reset
      summary: 'The cursor cannot be served: load the newest pages and go on from here.'
      payload:
        type: object
        required: [type, reason]
        properties:
          type: {const: reset}
          reason: {type: string}

  schemas:
    Id:
      type: string
      description: A ULID; ids of messages sort by time.
      pattern: '^[0-7][0-9A-HJKMNP-TV-Z]{25}$'
    RoomOrName:
      type: string
      description: The id or the name of a room.
      minLength: 1
      maxLength: 70
    Time:
      type: string
      description: RFC 3339 in UTC with milliseconds.
      pattern: '^\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2}\.\d{3}Z$'
    Ref:
      type: integer
      description: The client's number of a frame, 64 bits, signed.
    Cursor:
      type: string
      description: Where a session stands. Opaque; good on any node.
    Position:
      type: string
      description: The state after a write. Sent as Klatch-After with a REST request, its answer is not older.
    Durability:
      description: Where a write is stored, synced, when it is answered. local is this node; one is also a peer; majority is more than half of all members.
      enum: [local, one, majority]
    Emoji:
      type: string
      description: One emoji.
      minLength: 1
      maxLength: 64
    SignalName:
      type: string
      minLength: 1
      maxLength: 64
    SignalData:
      description: |
        Anything of null, booleans, 64-bit integers and floats, text, arrays and maps with text as keys, up to 16 levels
        and 4,096 elements of one array or map; in CBOR also byte strings.
    Code:
      type: string
      description: Stable, for machines. protocol_error comes before a close with 4002.
      enum: [invalid_json, invalid_field, unauthorized, forbidden, not_found, conflict, too_large, rate_limited,
        not_caught_up, unavailable, internal, protocol_error]
    User:
      type: object
      required: [id, username, display_name, role, bot]
      properties:
        id: {$ref: '#/components/schemas/Id'}
        username: {type: string}
        display_name: {type: string}
        role: {type: string, enum: [user, admin]}
        bot: {type: boolean}
        avatar: {$ref: '#/components/schemas/Avatar'}
    Avatar: {type: string, description: 'The address of a small picture, below that of the server. It changes with the picture; absent if there is none.'}
    Room:
      type: object
      description: A room as the user sees it.
      required: [id, name, topic, private, direct, members, role, last, unread, mentions, last_read]
      properties:
        id: {$ref: '#/components/schemas/Id'}
        name: {type: string}
        topic: {type: string}
        private: {type: boolean}
        direct: {type: boolean}
        members: {type: integer, minimum: 0}
        archived: {type: boolean, description: 'To be read and left, and not changed any more; absent: it is not.'}
        title: {type: string, description: 'What people call the room, in any script; absent: its name.'}
        default: {type: boolean, description: New accounts join the room.}
        avatar: {$ref: '#/components/schemas/Avatar'}
        role: {type: string, enum: ['', member, moderator, owner]}
        last:
          description: The newest message; null in an empty room.
          type: ['null', object]
          required: [id, at]
          properties:
            id: {$ref: '#/components/schemas/Id'}
            at: {$ref: '#/components/schemas/Time'}
        unread: {type: integer, minimum: 0, maximum: 100, description: 100 means that many or more.}
        mentions: {type: integer, minimum: 0, maximum: 100}
        last_read:
          type: string
          description: The id of the newest message read, or empty.
    Message:
      type: object
      required: [id, room, user, body, at]
      properties:
        id: {$ref: '#/components/schemas/Id'}
        room: {$ref: '#/components/schemas/Id'}
        user: {$ref: '#/components/schemas/Id'}
        body: {type: string, description: Empty when deleted.}
        at: {$ref: '#/components/schemas/Time'}
        nonce: {type: string}
        reply_to: {$ref: '#/components/schemas/Id'}
        edited_at: {$ref: '#/components/schemas/Time'}
        deleted: {type: boolean}
        reactions: {type: array, items: {$ref: '#/components/schemas/ReactionCount'}}
        attachments: {type: array, items: {$ref: '#/components/schemas/Attachment'}}
        mentions: {type: array, items: {$ref: '#/components/schemas/Id'}}
        everyone: {type: boolean, description: The whole room is mentioned.}
        data: {description: What an app has attached.}
        marks: {type: array, items: {type: array, items: {type: integer, minimum: 0}, minItems: 2, maxItems: 2}, description: 'Only in answers to search: the parts of the body that match, start and end in UTF-16 code units.'}
    ReactionCount:
      type: object
      required: [emoji, count, me]
      properties:
        emoji: {$ref: '#/components/schemas/Emoji'}
        count: {type: integer, minimum: 1}
        me: {type: boolean, description: Whether the reader is one of them. False in events that go to many.}
    Attachment:
      type: object
      required: [id, name, size, type]
      properties:
        id: {$ref: '#/components/schemas/Id'}
        name: {type: string}
        size: {type: integer, minimum: 0}
        type: {type: string, description: A media type.}
        width: {type: integer, minimum: 1, description: 'Of a picture, as people see it.'}
        height: {type: integer, minimum: 1}
        description: {type: string, description: For those who do not see the file.}
        url: {type: string, description: 'Where the file is, relative to the server''s address.'}
        preview: {type: string, description: Where a smaller picture is.}
    AckPlain:
      description: Answers typing, presence and signal.
      type: object
      required: [type, ref]
      properties:
        type: {const: ack}
        ref: {$ref: '#/components/schemas/Ref'}
      additionalProperties: false
    AckWrite:
      description: Answers edit, delete, react, leave and read.
      type: object
      required: [type, position, durability]
      properties:
        type: {const: ack}
        ref: {$ref: '#/components/schemas/Ref'}
        position: {$ref: '#/components/schemas/Position'}
        durability: {$ref: '#/components/schemas/Durability'}
      additionalProperties: false
    AckPost:
      description: Answers post, with the message or the first one of its nonce.
      type: object
      required: [type, id, at, position, durability]
      properties:
        type: {const: ack}
        ref: {$ref: '#/components/schemas/Ref'}
        id: {$ref: '#/components/schemas/Id'}
        at: {$ref: '#/components/schemas/Time'}
        position: {$ref: '#/components/schemas/Position'}
        durability: {$ref: '#/components/schemas/Durability'}
    AckJoin:
      description: Answers join.
      type: object
      required: [type, room, position, durability]
      properties:
        type: {const: ack}
        ref: {$ref: '#/components/schemas/Ref'}
        room: {$ref: '#/components/schemas/Room'}
        position: {$ref: '#/components/schemas/Position'}
        durability: {$ref: '#/components/schemas/Durability'}
    AckHistory:
      description: Answers history, oldest message first.
      type: object
      required: [type, items, prev, next]
      properties:
        type: {const: ack}
        ref: {$ref: '#/components/schemas/Ref'}
        items:
          type: array
          items: {$ref: '#/components/schemas/Message'}
        prev: {type: ['null', string], description: Pass as before; null at the beginning.}
        next: {type: ['null', string], description: Pass as after; null at the end.}
        users:
          type: array
          description: Who wrote the messages, each once.
          items: {$ref: '#/components/schemas/User'}
    AckSearch:
      description: Answers search, newest message first. A page may be short or empty although there are more.
      type: object
      required: [type, items, next, incomplete]
      properties:
        type: {const: ack}
        ref: {$ref: '#/components/schemas/Ref'}
        items:
          type: array
          items: {$ref: '#/components/schemas/Message'}
        next: {type: ['null', string], description: Pass as after; null at the end.}
        incomplete: {type: boolean, description: The node is still indexing its messages.}
