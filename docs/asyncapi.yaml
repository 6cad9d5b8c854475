# The WebSocket protocol of klatch, version 1. Edit only the text before the generated part.
# A test in engine/realtime validates the frames of live sessions against this document.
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
    `klatch.v1.cbor` (binary messages, RFC 8949, the same shapes with strings as keys). Each message is one object with
    the field `type`. Ids are ULIDs and times RFC 3339 in UTC with milliseconds, as text in both formats. Only the
    `data` of a signal may differ: byte strings of CBOR are base64 (RFC 4648, section 4) in JSON. Unknown fields and,
    from the server, unknown types are to be ignored: later versions may add some. A field that is known must have
    its type.

    **Opening.** The first frame is `hello`, within 10 seconds. Its token is that in the frame, else that of the
    `Authorization: Bearer` header, else, for pages of the server's own origin, the cookie `klatch_session`
    (`klatch_session_8080` where the URL has that port). The response is `ready`; then comes everything missed since the cursor and a `checkpoint`, or `reset` if that is not
    possible; then what happens.

    **Responses.** The integer `ref` of a frame comes back in its `ack`, `error` or `pong`. Frames may follow each other
    without waiting. All but posts are done one after the other; posts are stored side by side, up to 64 of a
    connection at a time, and acknowledged in their order. A bad frame changes nothing and keeps the
    connection. `typing`, `presence` and `signal` are acknowledged only if they have a `ref`.

    **Delivery.** A session receives the events of all rooms its user is a member of, the user's own included.
    Events are delivered at least once and report the state of their subject, so that applying one twice does no harm.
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
    | 1000 | the client closed the connection |
    | 1001 | the node is leaving, or cannot serve now |
    | 1007 | a text message was not UTF-8 |
    | 1009 | a frame was too large; do not send it again |
    | 1011 | the server failed; its log has the details |
    | 4001 | unauthorized: there was no valid token |
    | 4002 | protocol error: no hello first, a second one, or text where binary belongs |
    | 4008 | too slow: the client did not read, or sent no hello in time |
    | 4009 | replaced or revoked: the token was revoked or has expired, the account was disabled, or it or the address was banned |
    | 4029 | rate limited: too many frames or connections |

    **Socket.IO.** The same protocol is served at `/socket.io/` to every client of Socket.IO 3 and 4 (Engine.IO v4, by
    WebSocket and long-polling), in the main namespace. `auth: {token}` takes the place of `hello`, and takes `markers` and `watch` too; a token in the
    `Authorization` header or, for pages of the server's own origin, in the cookie counts too. Each message of this document
    is an event of its name with its fields as first argument, and the acknowledgement takes the place of `ref`: it is
    `{ok: true, ...}` with the fields of `ack`, or `{ok: false, error: {code, message, retry_after_ms?, errors?}}`.
    Without one, only failures get a response: the event `error`. Events of the log, `ready` and `checkpoint` have a
    cursor as last argument, except the totals and the missed events of a watching session: connection state recovery works with it on every node, and where `socket.recovered` is false
    after a return, or `reset` comes, load the newest pages. Byte strings in the `data` of a signal are binary
    attachments both ways, ten at most; if there are more, they come as base64. With `recovery: false` in `auth` no event has
    a second argument: some libraries pass it to the handler. A refused connection is `connect_error` with
    `data: {code, retry_after_ms?}`. Where a WebSocket would be closed with 4001, 4002 or 4009 the socket is disconnected by
    the server; else its transport is closed, and the library reconnects.

    **Refused handshakes** are HTTP responses with `application/problem+json`: 403 for an address that is banned, 400 for an unknown value of `markers`, 426 and 400 for a request that is not a WebSocket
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
# begin generated by make docs from the Go types
    messages:
      client.active: {$ref: '#/components/messages/client.active'}
      client.activity: {$ref: '#/components/messages/client.activity'}
      client.answer: {$ref: '#/components/messages/client.answer'}
      client.append: {$ref: '#/components/messages/client.append'}
      client.ban_from_room: {$ref: '#/components/messages/client.ban_from_room'}
      client.cancel: {$ref: '#/components/messages/client.cancel'}
      client.delete: {$ref: '#/components/messages/client.delete'}
      client.dismiss_report: {$ref: '#/components/messages/client.dismiss_report'}
      client.edit: {$ref: '#/components/messages/client.edit'}
      client.finish: {$ref: '#/components/messages/client.finish'}
      client.follow: {$ref: '#/components/messages/client.follow'}
      client.get: {$ref: '#/components/messages/client.get'}
      client.hello: {$ref: '#/components/messages/client.hello'}
      client.history: {$ref: '#/components/messages/client.history'}
      client.join: {$ref: '#/components/messages/client.join'}
      client.leave: {$ref: '#/components/messages/client.leave'}
      client.listen: {$ref: '#/components/messages/client.listen'}
      client.mark_seen: {$ref: '#/components/messages/client.mark_seen'}
      client.pin: {$ref: '#/components/messages/client.pin'}
      client.ping: {$ref: '#/components/messages/client.ping'}
      client.pins: {$ref: '#/components/messages/client.pins'}
      client.post: {$ref: '#/components/messages/client.post'}
      client.postpone: {$ref: '#/components/messages/client.postpone'}
      client.preferences: {$ref: '#/components/messages/client.preferences'}
      client.presence: {$ref: '#/components/messages/client.presence'}
      client.react: {$ref: '#/components/messages/client.react'}
      client.read: {$ref: '#/components/messages/client.read'}
      client.read_thread: {$ref: '#/components/messages/client.read_thread'}
      client.remind: {$ref: '#/components/messages/client.remind'}
      client.remove_reactions: {$ref: '#/components/messages/client.remove_reactions'}
      client.report: {$ref: '#/components/messages/client.report'}
      client.reports: {$ref: '#/components/messages/client.reports'}
      client.rights: {$ref: '#/components/messages/client.rights'}
      client.room_bans: {$ref: '#/components/messages/client.room_bans'}
      client.room_rights: {$ref: '#/components/messages/client.room_rights'}
      client.search: {$ref: '#/components/messages/client.search'}
      client.set_notification_settings: {$ref: '#/components/messages/client.set_notification_settings'}
      client.set_room_preferences: {$ref: '#/components/messages/client.set_room_preferences'}
      client.set_room_rules: {$ref: '#/components/messages/client.set_room_rules'}
      client.signal: {$ref: '#/components/messages/client.signal'}
      client.subscribe: {$ref: '#/components/messages/client.subscribe'}
      client.thread: {$ref: '#/components/messages/client.thread'}
      client.typing: {$ref: '#/components/messages/client.typing'}
      client.unban_from_room: {$ref: '#/components/messages/client.unban_from_room'}
      client.unpin: {$ref: '#/components/messages/client.unpin'}
      client.vote: {$ref: '#/components/messages/client.vote'}
      client.watch: {$ref: '#/components/messages/client.watch'}
      server.ack: {$ref: '#/components/messages/server.ack'}
      server.activity_changed: {$ref: '#/components/messages/server.activity_changed'}
      server.ask_reminded: {$ref: '#/components/messages/server.ask_reminded'}
      server.block_changed: {$ref: '#/components/messages/server.block_changed'}
      server.call_changed: {$ref: '#/components/messages/server.call_changed'}
      server.categories_changed: {$ref: '#/components/messages/server.categories_changed'}
      server.checkpoint: {$ref: '#/components/messages/server.checkpoint'}
      server.community_changed: {$ref: '#/components/messages/server.community_changed'}
      server.delta: {$ref: '#/components/messages/server.delta'}
      server.emoji_changed: {$ref: '#/components/messages/server.emoji_changed'}
      server.error: {$ref: '#/components/messages/server.error'}
      server.first_room: {$ref: '#/components/messages/server.first_room'}
      server.groups_changed: {$ref: '#/components/messages/server.groups_changed'}
      server.guests_changed: {$ref: '#/components/messages/server.guests_changed'}
      server.interaction: {$ref: '#/components/messages/server.interaction'}
      server.later_changed: {$ref: '#/components/messages/server.later_changed'}
      server.link_preview: {$ref: '#/components/messages/server.link_preview'}
      server.link_preview_changed: {$ref: '#/components/messages/server.link_preview_changed'}
      server.member_joined: {$ref: '#/components/messages/server.member_joined'}
      server.member_left: {$ref: '#/components/messages/server.member_left'}
      server.message: {$ref: '#/components/messages/server.message'}
      server.message_data: {$ref: '#/components/messages/server.message_data'}
      server.message_deleted: {$ref: '#/components/messages/server.message_deleted'}
      server.message_details: {$ref: '#/components/messages/server.message_details'}
      server.message_edited: {$ref: '#/components/messages/server.message_edited'}
      server.messages_expired: {$ref: '#/components/messages/server.messages_expired'}
      server.names_changed: {$ref: '#/components/messages/server.names_changed'}
      server.notification_settings_changed: {$ref: '#/components/messages/server.notification_settings_changed'}
      server.pause_changed: {$ref: '#/components/messages/server.pause_changed'}
      server.pin_changed: {$ref: '#/components/messages/server.pin_changed'}
      server.poll_changed: {$ref: '#/components/messages/server.poll_changed'}
      server.poll_results: {$ref: '#/components/messages/server.poll_results'}
      server.pong: {$ref: '#/components/messages/server.pong'}
      server.presence: {$ref: '#/components/messages/server.presence'}
      server.profile_changed: {$ref: '#/components/messages/server.profile_changed'}
      server.reaction: {$ref: '#/components/messages/server.reaction'}
      server.reaction_count: {$ref: '#/components/messages/server.reaction_count'}
      server.read: {$ref: '#/components/messages/server.read'}
      server.ready: {$ref: '#/components/messages/server.ready'}
      server.reset: {$ref: '#/components/messages/server.reset'}
      server.retention_changed: {$ref: '#/components/messages/server.retention_changed'}
      server.room_created: {$ref: '#/components/messages/server.room_created'}
      server.room_deleted: {$ref: '#/components/messages/server.room_deleted'}
      server.room_preferences_changed: {$ref: '#/components/messages/server.room_preferences_changed'}
      server.room_updated: {$ref: '#/components/messages/server.room_updated'}
      server.saved_changed: {$ref: '#/components/messages/server.saved_changed'}
      server.seen_changed: {$ref: '#/components/messages/server.seen_changed'}
      server.signal: {$ref: '#/components/messages/server.signal'}
      server.thread_changed: {$ref: '#/components/messages/server.thread_changed'}
      server.thread_updated: {$ref: '#/components/messages/server.thread_updated'}
      server.trusted: {$ref: '#/components/messages/server.trusted'}
      server.typing: {$ref: '#/components/messages/server.typing'}
      server.user_updated: {$ref: '#/components/messages/server.user_updated'}

operations:
  active:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.active'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Say that you are at a screen now. It does the same as postponeNotifications
  activity:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.activity'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Requests the messages that mention the user, and the threads that they follow, newest first
  answer:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.answer'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Answers an interaction of this connection. Only its user sees body. A late answer is ignored
  append:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.append'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Adds text to a message that was posted with stream. It is not stored yet
  ban_from_room:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.ban_from_room'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Remove a user from a room, and keep them out
  cancel:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.cancel'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Abandons the earlier gets with exactly these paths. Each still receives its ack, with status 503 for what was not read
  delete:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.delete'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Deletes one of the user's messages or, for moderators, any
  dismiss_report:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.dismiss_report'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Close the reports of a message, which does not change the message
  edit:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.edit'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Replaces the body or the data of one of the user's messages
  finish:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.finish'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: 'Stores the result of a stream: body, or else the text so far'
  follow:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.follow'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Follows a message's thread, or stops following it
  get:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.get'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Requests GET routes of REST, except files and /admin. Later frames do not wait for it. Over Socket.IO every status is 400
  hello:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.hello'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ready'}
        - {$ref: '#/channels/session/messages/server.reset'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Opens the session; the first frame, sent once
  history:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.history'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: 'Requests a page of a room or thread: the newest, or that before, after or around a message'
  join:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.join'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Makes the user a member of a public room
  leave:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.leave'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Ends the membership
  listen:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.listen'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Makes this connection of a bot receive its presses and commands, as interaction
  mark_seen:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.mark_seen'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Say which messages you have seen without reading those before them, or mark a thread as unread
  pin:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.pin'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Pin a message
  ping:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.ping'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.pong'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Requests a pong
  pins:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.pins'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: List a room's pinned messages, last pinned first; all of them, unless limit or after asks for a page. The result in its ack is PinList
  post:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.post'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Posts a message. Acknowledged when it is stored and sent to all
  postpone:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.postpone'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Say that a screen shows you the messages so far. Those that you do not read notify up to 150 seconds after they were posted
  preferences:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.preferences'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Get your notification settings, and your preferences for each room. The result in its ack is Preferences
  presence:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.presence'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Sets the status that others see for the user of this session
  react:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.react'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Adds the user's reaction to a message, or removes it
  read:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.read'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Moves the user's read marker to a message, never backwards
  read_thread:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.read_thread'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Moves the user's marker of a thread to one of its replies, never backwards
  remind:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.remind'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Notify those who have not answered an ask
  remove_reactions:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.remove_reactions'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Remove other users' reactions to a message
  report:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.report'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Report a message. The administrators and moderators of the server can then read it, also in a private or direct room
  reports:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.reports'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: List the open reports that you may handle, newest first. The result in its ack is ReportList
  rights:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.rights'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: What you may do outside of rooms. The result in its ack is Rights
  room_bans:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.room_bans'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: List the users who are banned from a room. The result in its ack is RoomBanList
  room_rights:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.room_rights'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: What you may do in a room now. The result in its ack is Rights
  search:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.search'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Finds messages in the user's rooms, newest first; with in:, in any room that they may read
  set_notification_settings:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.set_notification_settings'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Replace your notification settings. The result in its ack is NotificationSettings
  set_room_preferences:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.set_room_preferences'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Mute a room, set its level, allow urgent messages, or mark it as unread or as a favorite. The result in its ack is RoomPreferences
  set_room_rules:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.set_room_rules'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Change a room's slow mode, make it an announcement room, or let members manage it. The result in its ack is Rules
  signal:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.signal'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Sends an application's own event to the sessions of a room. It is not stored
  subscribe:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.subscribe'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Adds archived rooms of the user to a session that has started without them
  tell:
    action: send
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/server.ready'}
      - {$ref: '#/channels/session/messages/server.first_room'}
      - {$ref: '#/channels/session/messages/server.error'}
      - {$ref: '#/channels/session/messages/server.message'}
      - {$ref: '#/channels/session/messages/server.message_edited'}
      - {$ref: '#/channels/session/messages/server.message_data'}
      - {$ref: '#/channels/session/messages/server.delta'}
      - {$ref: '#/channels/session/messages/server.message_deleted'}
      - {$ref: '#/channels/session/messages/server.thread_updated'}
      - {$ref: '#/channels/session/messages/server.thread_changed'}
      - {$ref: '#/channels/session/messages/server.activity_changed'}
      - {$ref: '#/channels/session/messages/server.reaction'}
      - {$ref: '#/channels/session/messages/server.reaction_count'}
      - {$ref: '#/channels/session/messages/server.message_details'}
      - {$ref: '#/channels/session/messages/server.names_changed'}
      - {$ref: '#/channels/session/messages/server.room_created'}
      - {$ref: '#/channels/session/messages/server.room_updated'}
      - {$ref: '#/channels/session/messages/server.room_deleted'}
      - {$ref: '#/channels/session/messages/server.messages_expired'}
      - {$ref: '#/channels/session/messages/server.member_joined'}
      - {$ref: '#/channels/session/messages/server.member_left'}
      - {$ref: '#/channels/session/messages/server.guests_changed'}
      - {$ref: '#/channels/session/messages/server.read'}
      - {$ref: '#/channels/session/messages/server.typing'}
      - {$ref: '#/channels/session/messages/server.user_updated'}
      - {$ref: '#/channels/session/messages/server.block_changed'}
      - {$ref: '#/channels/session/messages/server.community_changed'}
      - {$ref: '#/channels/session/messages/server.emoji_changed'}
      - {$ref: '#/channels/session/messages/server.presence'}
      - {$ref: '#/channels/session/messages/server.signal'}
      - {$ref: '#/channels/session/messages/server.interaction'}
      - {$ref: '#/channels/session/messages/server.checkpoint'}
      - {$ref: '#/channels/session/messages/server.reset'}
      - {$ref: '#/channels/session/messages/server.call_changed'}
      - {$ref: '#/channels/session/messages/server.pin_changed'}
      - {$ref: '#/channels/session/messages/server.poll_changed'}
      - {$ref: '#/channels/session/messages/server.poll_results'}
      - {$ref: '#/channels/session/messages/server.ask_reminded'}
      - {$ref: '#/channels/session/messages/server.link_preview_changed'}
      - {$ref: '#/channels/session/messages/server.link_preview'}
      - {$ref: '#/channels/session/messages/server.trusted'}
      - {$ref: '#/channels/session/messages/server.profile_changed'}
      - {$ref: '#/channels/session/messages/server.groups_changed'}
      - {$ref: '#/channels/session/messages/server.saved_changed'}
      - {$ref: '#/channels/session/messages/server.later_changed'}
      - {$ref: '#/channels/session/messages/server.pause_changed'}
      - {$ref: '#/channels/session/messages/server.notification_settings_changed'}
      - {$ref: '#/channels/session/messages/server.room_preferences_changed'}
      - {$ref: '#/channels/session/messages/server.seen_changed'}
      - {$ref: '#/channels/session/messages/server.categories_changed'}
      - {$ref: '#/channels/session/messages/server.retention_changed'}
    summary: The frames that the server sends without a request
  thread:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.thread'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Asks whether the user follows a message's thread, and what is unread in it
  typing:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.typing'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Tells a room that the user is typing. Send it again every few seconds
  unban_from_room:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.unban_from_room'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Lift a user's ban from a room
  unpin:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.unpin'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Unpin a message
  vote:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.vote'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Cast, change or withdraw your vote, or your answer to an ask
  watch:
    action: receive
    channel: {$ref: '#/channels/session'}
    messages:
      - {$ref: '#/channels/session/messages/client.watch'}
    reply:
      channel: {$ref: '#/channels/session'}
      messages:
        - {$ref: '#/channels/session/messages/server.ack'}
        - {$ref: '#/channels/session/messages/server.error'}
    summary: Replaces what the session watches, if hello or the auth of Socket.IO had watch

components:
  messages:
    client.active:
      name: active
      summary: Say that you are at a screen now. It does the same as postponeNotifications
      payload:
        type: object
        required: [type]
        properties:
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: active}
    client.activity:
      name: activity
      summary: Requests the messages that mention the user, and the threads that they follow, newest first
      payload:
        type: object
        required: [type]
        properties:
          after: {type: string, description: 'An id, or next of the previous page', minLength: 1}
          brief: {type: boolean, description: 'End the page soon after its last unread entry, which is enough for badges and costs much less'}
          limit: {type: integer, default: 50, minimum: 1, maximum: 200}
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: activity}
    client.answer:
      name: answer
      summary: Answers an interaction of this connection. Only its user sees body. A late answer is ignored
      payload:
        type: object
        required: [type, id]
        properties:
          body: {type: string, description: 'At most 16 KiB by default, as UTF-8. May be empty if the message has attachments, or starts a stream'}
          failed: {type: boolean, description: 'The bot could not handle the interaction, so its user sees an error'}
          id: {$ref: '#/components/schemas/Id'}
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: answer}
    client.append:
      name: append
      summary: Adds text to a message that was posted with stream. It is not stored yet
      payload:
        type: object
        required: [type, id, text]
        properties:
          id: {$ref: '#/components/schemas/Id'}
          offset: {type: integer, description: 'The length of the text before this part, in bytes of UTF-8, as the last append returned it. With it a frame may be repeated, and sent to any node', minimum: 0}
          ref: {$ref: '#/components/schemas/Ref'}
          text: {type: string, description: 'May be empty, to keep the stream open'}
          type: {const: append}
          writer: {type: string, description: 'With stream: a random name for this process. A start with the nonce of another writer is a conflict, unless that writer is gone', maxLength: 64}
    client.ban_from_room:
      name: ban_from_room
      summary: Remove a user from a room, and keep them out
      payload:
        type: object
        required: [type, room, data]
        properties:
          data: {$ref: '#/components/schemas/NewRoomBan'}
          ref: {$ref: '#/components/schemas/Ref'}
          room: {$ref: '#/components/schemas/RoomOrName'}
          type: {const: ban_from_room}
    client.cancel:
      name: cancel
      summary: Abandons the earlier gets with exactly these paths. Each still receives its ack, with status 503 for what was not read
      payload:
        type: object
        required: [type, paths]
        properties:
          paths: {type: array, description: 'GET routes below /api/v1, with their queries', items: {type: string}, minItems: 1, maxItems: 32}
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: cancel}
    client.delete:
      name: delete
      summary: Deletes one of the user's messages or, for moderators, any
      payload:
        type: object
        required: [type, id]
        properties:
          id: {$ref: '#/components/schemas/Id'}
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: delete}
    client.dismiss_report:
      name: dismiss_report
      summary: Close the reports of a message, which does not change the message
      payload:
        type: object
        required: [type, id]
        properties:
          id: {$ref: '#/components/schemas/Id'}
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: dismiss_report}
    client.edit:
      name: edit
      summary: Replaces the body or the data of one of the user's messages
      payload:
        type: object
        required: [type, id]
        properties:
          body: {type: string, description: 'At most 16 KiB by default, as UTF-8. May be empty if the message has attachments, or starts a stream'}
          data: {$ref: '#/components/schemas/SignalData', description: 'The app''s own value. That of a message may have at most 4 KiB as JSON, and null removes it'}
          id: {$ref: '#/components/schemas/Id'}
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: edit}
    client.finish:
      name: finish
      summary: 'Stores the result of a stream: body, or else the text so far'
      payload:
        type: object
        required: [type, id]
        properties:
          body: {type: string, description: 'At most 16 KiB by default, as UTF-8. May be empty if the message has attachments, or starts a stream'}
          data: {$ref: '#/components/schemas/SignalData', description: 'The app''s own value. That of a message may have at most 4 KiB as JSON, and null removes it'}
          id: {$ref: '#/components/schemas/Id'}
          offset: {type: integer, description: 'The length of the text before this part, in bytes of UTF-8, as the last append returned it. With it a frame may be repeated, and sent to any node', minimum: 0}
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: finish}
          writer: {type: string, description: 'With stream: a random name for this process. A start with the nonce of another writer is a conflict, unless that writer is gone', maxLength: 64}
    client.follow:
      name: follow
      summary: Follows a message's thread, or stops following it
      payload:
        type: object
        required: [type, id]
        properties:
          id: {$ref: '#/components/schemas/Id'}
          ref: {$ref: '#/components/schemas/Ref'}
          remove: {type: boolean}
          type: {const: follow}
    client.get:
      name: get
      summary: Requests GET routes of REST, except files and /admin. Later frames do not wait for it. Over Socket.IO every status is 400
      payload:
        type: object
        required: [type, paths]
        properties:
          compress: {type: boolean, description: 'In JSON, a large ack may arrive as a binary message with its gzip'}
          etags: {type: array, description: 'For each path the etag of a response that the client holds, or "". If it is still valid, the status is 304', items: {type: string}, maxItems: 32}
          interactive: {type: boolean, description: 'A person waits: an overloaded node returns 503 after 3 s, not 15'}
          paths: {type: array, description: 'GET routes below /api/v1, with their queries', items: {type: string}, minItems: 1, maxItems: 32}
          position: {$ref: '#/components/schemas/Position', description: 'Of a write, perhaps on another node, that the responses must show'}
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: get}
    client.hello:
      name: hello
      summary: Opens the session; the first frame, sent once
      payload:
        type: object
        required: [type]
        properties:
          archived: {type: array, description: 'Has the ids of archived rooms that the client wants. With it in hello, even if it is empty, the session lacks all others, except those that were archived after its cursor', items: {type: string}, maxItems: 200}
          cursor: {$ref: '#/components/schemas/Cursor'}
          first_room: {type: string, description: 'The id of the room on screen, for the frame first_room. Any other text is ignored'}
          max_replay: {type: integer, description: 'About how many bytes of missed events the client wants. Past that, or if the cursor cannot be served, the session starts as if hello had no cursor: ready is not resumed, and no reset follows', minimum: 1, maximum: 1048576}
          ref: {$ref: '#/components/schemas/Ref'}
          token: {type: string, description: Overrides the header and the cookie}
          type: {const: hello}
          watch: {$ref: '#/components/schemas/WatchList', description: Says what the client has on screen. In hello it also opts in to passing and folded notices}
    client.history:
      name: history
      summary: 'Requests a page of a room or thread: the newest, or that before, after or around a message'
      payload:
        type: object
        required: [type, room]
        properties:
          after: {type: string, description: 'An id, or next of the previous page', minLength: 1}
          around: {$ref: '#/components/schemas/Id'}
          before: {$ref: '#/components/schemas/Id'}
          collapsed: {type: boolean, description: Leave out the replies that only their thread shows}
          limit: {type: integer, default: 50, minimum: 1, maximum: 200}
          ref: {$ref: '#/components/schemas/Ref'}
          room: {$ref: '#/components/schemas/RoomOrName'}
          thread: {$ref: '#/components/schemas/Id', description: 'A message: the page has its replies'}
          type: {const: history}
    client.join:
      name: join
      summary: Makes the user a member of a public room
      payload:
        type: object
        required: [type, room]
        properties:
          ref: {$ref: '#/components/schemas/Ref'}
          room: {$ref: '#/components/schemas/RoomOrName'}
          type: {const: join}
    client.leave:
      name: leave
      summary: Ends the membership
      payload:
        type: object
        required: [type, room]
        properties:
          ref: {$ref: '#/components/schemas/Ref'}
          room: {$ref: '#/components/schemas/RoomOrName'}
          type: {const: leave}
    client.listen:
      name: listen
      summary: Makes this connection of a bot receive its presses and commands, as interaction
      payload:
        type: object
        required: [type]
        properties:
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: listen}
    client.mark_seen:
      name: mark_seen
      summary: Say which messages you have seen without reading those before them, or mark a thread as unread
      payload:
        type: object
        required: [type, room, data]
        properties:
          data: {$ref: '#/components/schemas/SeenChange'}
          ref: {$ref: '#/components/schemas/Ref'}
          room: {$ref: '#/components/schemas/RoomOrName'}
          type: {const: mark_seen}
    client.pin:
      name: pin
      summary: Pin a message
      payload:
        type: object
        required: [type, id]
        properties:
          id: {$ref: '#/components/schemas/Id'}
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: pin}
    client.ping:
      name: ping
      summary: Requests a pong
      payload:
        type: object
        required: [type]
        properties:
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: ping}
    client.pins:
      name: pins
      summary: List a room's pinned messages, last pinned first; all of them, unless limit or after asks for a page. The result in its ack is PinList
      payload:
        type: object
        required: [type, room]
        properties:
          after: {type: string, description: 'An id, or next of the previous page', minLength: 1}
          limit: {type: integer, default: 50, minimum: 1, maximum: 200}
          ref: {$ref: '#/components/schemas/Ref'}
          room: {$ref: '#/components/schemas/RoomOrName'}
          type: {const: pins}
    client.post:
      name: post
      summary: Posts a message. Acknowledged when it is stored and sent to all
      payload:
        type: object
        required: [type, room, body]
        properties:
          attachments: {type: array, description: Files that the user has uploaded by REST within a day, items: {$ref: '#/components/schemas/NewAttachment'}, maxItems: 20}
          body: {type: string, description: 'At most 16 KiB by default, as UTF-8. May be empty if the message has attachments, or starts a stream'}
          data: {$ref: '#/components/schemas/SignalData', description: 'The app''s own value. That of a message may have at most 4 KiB as JSON, and null removes it'}
          nonce: {type: string, description: 'Makes a repeat harmless: within a day the same post with it is the first one. With another text or reply it is a conflict; in another room it is free', maxLength: 64}
          ref: {$ref: '#/components/schemas/Ref'}
          reply_to: {$ref: '#/components/schemas/Id'}
          room: {$ref: '#/components/schemas/RoomOrName'}
          stream: {type: boolean, description: 'Append continues the body, until finish'}
          thread_only: {type: boolean, description: 'With reply_to: only the thread shows the reply'}
          type: {const: post}
          writer: {type: string, description: 'With stream: a random name for this process. A start with the nonce of another writer is a conflict, unless that writer is gone', maxLength: 64}
    client.postpone:
      name: postpone
      summary: Say that a screen shows you the messages so far. Those that you do not read notify up to 150 seconds after they were posted
      payload:
        type: object
        required: [type]
        properties:
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: postpone}
    client.preferences:
      name: preferences
      summary: Get your notification settings, and your preferences for each room. The result in its ack is Preferences
      payload:
        type: object
        required: [type]
        properties:
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: preferences}
    client.presence:
      name: presence
      summary: Sets the status that others see for the user of this session
      payload:
        type: object
        required: [type, status]
        properties:
          ref: {$ref: '#/components/schemas/Ref'}
          status: {type: string, enum: [online, away, busy]}
          type: {const: presence}
    client.react:
      name: react
      summary: Adds the user's reaction to a message, or removes it
      payload:
        type: object
        required: [type, id, emoji]
        properties:
          emoji: {$ref: '#/components/schemas/Emoji'}
          id: {$ref: '#/components/schemas/Id'}
          ref: {$ref: '#/components/schemas/Ref'}
          remove: {type: boolean}
          type: {const: react}
    client.read:
      name: read
      summary: Moves the user's read marker to a message, never backwards
      payload:
        type: object
        required: [type, room, id]
        properties:
          id: {$ref: '#/components/schemas/Id'}
          keep_unread: {type: boolean, description: Leave the room's read_up_to as it is. The default is true only on a watching session}
          ref: {$ref: '#/components/schemas/Ref'}
          room: {$ref: '#/components/schemas/RoomOrName'}
          type: {const: read}
    client.read_thread:
      name: read_thread
      summary: Moves the user's marker of a thread to one of its replies, never backwards
      payload:
        type: object
        required: [type, id]
        properties:
          id: {$ref: '#/components/schemas/Id'}
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: read_thread}
    client.remind:
      name: remind
      summary: Notify those who have not answered an ask
      payload:
        type: object
        required: [type, id]
        properties:
          id: {$ref: '#/components/schemas/Id'}
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: remind}
    client.remove_reactions:
      name: remove_reactions
      summary: Remove other users' reactions to a message
      payload:
        type: object
        required: [type, id, data]
        properties:
          data: {$ref: '#/components/schemas/ReactionRemoval'}
          id: {$ref: '#/components/schemas/Id'}
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: remove_reactions}
    client.report:
      name: report
      summary: Report a message. The administrators and moderators of the server can then read it, also in a private or direct room
      payload:
        type: object
        required: [type, id, data]
        properties:
          data: {$ref: '#/components/schemas/NewReport'}
          id: {$ref: '#/components/schemas/Id'}
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: report}
    client.reports:
      name: reports
      summary: List the open reports that you may handle, newest first. The result in its ack is ReportList
      payload:
        type: object
        required: [type]
        properties:
          after: {type: string, description: 'An id, or next of the previous page', minLength: 1}
          limit: {type: integer, default: 50, minimum: 1, maximum: 200}
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: reports}
    client.rights:
      name: rights
      summary: What you may do outside of rooms. The result in its ack is Rights
      payload:
        type: object
        required: [type]
        properties:
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: rights}
    client.room_bans:
      name: room_bans
      summary: List the users who are banned from a room. The result in its ack is RoomBanList
      payload:
        type: object
        required: [type, room]
        properties:
          ref: {$ref: '#/components/schemas/Ref'}
          room: {$ref: '#/components/schemas/RoomOrName'}
          type: {const: room_bans}
    client.room_rights:
      name: room_rights
      summary: What you may do in a room now. The result in its ack is Rights
      payload:
        type: object
        required: [type, room]
        properties:
          ref: {$ref: '#/components/schemas/Ref'}
          room: {$ref: '#/components/schemas/RoomOrName'}
          type: {const: room_rights}
    client.search:
      name: search
      summary: Finds messages in the user's rooms, newest first; with in:, in any room that they may read
      payload:
        type: object
        required: [type, q]
        properties:
          after: {type: string, description: 'An id, or next of the previous page', minLength: 1}
          language: {type: string, description: 'A tag such as de: other forms of its words are found, besides English ones'}
          limit: {type: integer, default: 50, minimum: 1, maximum: 200}
          q: {type: string, description: 'Words, "phrases", -words and filters, as GET /search takes them', minLength: 1, maxLength: 2000}
          ref: {$ref: '#/components/schemas/Ref'}
          time_zone: {type: string, description: 'Where the days in q begin, such as Europe/Berlin'}
          type: {const: search}
          utc_offset: {type: integer, description: Minutes by which the clock is ahead of UTC; counts if time_zone is missing or unknown, default: 0, minimum: -1440, maximum: 1440}
    client.set_notification_settings:
      name: set_notification_settings
      summary: Replace your notification settings. The result in its ack is NotificationSettings
      payload:
        type: object
        required: [type, data]
        properties:
          data: {$ref: '#/components/schemas/NotificationSettings'}
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: set_notification_settings}
    client.set_room_preferences:
      name: set_room_preferences
      summary: Mute a room, set its level, allow urgent messages, or mark it as unread or as a favorite. The result in its ack is RoomPreferences
      payload:
        type: object
        required: [type, room, data]
        properties:
          data: {$ref: '#/components/schemas/RoomPreferencesChange'}
          ref: {$ref: '#/components/schemas/Ref'}
          room: {$ref: '#/components/schemas/RoomOrName'}
          type: {const: set_room_preferences}
    client.set_room_rules:
      name: set_room_rules
      summary: Change a room's slow mode, make it an announcement room, or let members manage it. The result in its ack is Rules
      payload:
        type: object
        required: [type, room, data]
        properties:
          data: {$ref: '#/components/schemas/RulesChange'}
          ref: {$ref: '#/components/schemas/Ref'}
          room: {$ref: '#/components/schemas/RoomOrName'}
          type: {const: set_room_rules}
    client.signal:
      name: signal
      summary: Sends an application's own event to the sessions of a room. It is not stored
      payload:
        type: object
        required: [type, room, name]
        properties:
          data: {$ref: '#/components/schemas/SignalData', description: 'The app''s own value. That of a message may have at most 4 KiB as JSON, and null removes it'}
          name: {$ref: '#/components/schemas/SignalName'}
          ref: {$ref: '#/components/schemas/Ref'}
          room: {$ref: '#/components/schemas/RoomOrName'}
          type: {const: signal}
    client.subscribe:
      name: subscribe
      summary: Adds archived rooms of the user to a session that has started without them
      payload:
        type: object
        required: [type, archived]
        properties:
          archived: {type: array, description: 'Has the ids of archived rooms that the client wants. With it in hello, even if it is empty, the session lacks all others, except those that were archived after its cursor', items: {type: string}, maxItems: 200}
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: subscribe}
    client.thread:
      name: thread
      summary: Asks whether the user follows a message's thread, and what is unread in it
      payload:
        type: object
        required: [type, id]
        properties:
          id: {$ref: '#/components/schemas/Id'}
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: thread}
    client.typing:
      name: typing
      summary: Tells a room that the user is typing. Send it again every few seconds
      payload:
        type: object
        required: [type, room]
        properties:
          ref: {$ref: '#/components/schemas/Ref'}
          room: {$ref: '#/components/schemas/RoomOrName'}
          type: {const: typing}
    client.unban_from_room:
      name: unban_from_room
      summary: Lift a user's ban from a room
      payload:
        type: object
        required: [type, room, data]
        properties:
          data: {$ref: '#/components/schemas/RoomUnban'}
          ref: {$ref: '#/components/schemas/Ref'}
          room: {$ref: '#/components/schemas/RoomOrName'}
          type: {const: unban_from_room}
    client.unpin:
      name: unpin
      summary: Unpin a message
      payload:
        type: object
        required: [type, id]
        properties:
          id: {$ref: '#/components/schemas/Id'}
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: unpin}
    client.vote:
      name: vote
      summary: Cast, change or withdraw your vote, or your answer to an ask
      payload:
        type: object
        required: [type, id, data]
        properties:
          data: {$ref: '#/components/schemas/PollVote'}
          id: {$ref: '#/components/schemas/Id'}
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: vote}
    client.watch:
      name: watch
      summary: Replaces what the session watches, if hello or the auth of Socket.IO had watch
      payload:
        type: object
        required: [type, watch]
        properties:
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: watch}
          watch: {$ref: '#/components/schemas/WatchList', description: Says what the client has on screen. In hello it also opts in to passing and folded notices}
    server.ack:
      name: ack
      summary: A frame succeeded. The other fields are its result, and depend on the type of that frame
      payload:
        oneOf:
          - {$ref: '#/components/schemas/AckPlain'}
          - {$ref: '#/components/schemas/AckWrite'}
          - {$ref: '#/components/schemas/AckPost'}
          - {$ref: '#/components/schemas/AppendAck'}
          - {$ref: '#/components/schemas/AckJoin'}
          - {$ref: '#/components/schemas/AckHistory'}
          - {$ref: '#/components/schemas/GetAck'}
          - {$ref: '#/components/schemas/AckSearch'}
          - {$ref: '#/components/schemas/ThreadAck'}
          - {$ref: '#/components/schemas/ActivityAck'}
          - {$ref: '#/components/schemas/AckResult'}
    server.activity_changed:
      name: activity_changed
      summary: 'A thread which the user may follow has a new reply: fetch the activity again. It is not replayed, so fetch it after ready too'
      payload:
        type: object
        required: [type, room, id]
        properties:
          crowd: {type: boolean, description: 'Set if the notice is for more than 250 users, who should not all fetch at once'}
          following: {type: boolean, description: 'Confirms that the user follows the thread, so a client may count the reply itself. Without it they may still do'}
          id: {$ref: '#/components/schemas/Id'}
          room: {$ref: '#/components/schemas/Id'}
          type: {const: activity_changed}
    server.ask_reminded:
      name: ask_reminded
      summary: An urgent ask was posted or repeated, or its asker has sent a reminder. It concerns those who still owe an answer
      payload:
        type: object
        required: [type, room, id, at]
        properties:
          at: {$ref: '#/components/schemas/Time', description: Of the latest reminder}
          id: {$ref: '#/components/schemas/Id'}
          room: {$ref: '#/components/schemas/Id'}
          type: {const: ask_reminded}
    server.block_changed:
      name: block_changed
      summary: 'Tells a user''s own sessions that they have blocked or unblocked a user or a room. Unread counts, activity and inbox may have changed: fetch them again'
      payload:
        type: object
        required: [type, id, blocked]
        properties:
          blocked: {type: boolean}
          id: {$ref: '#/components/schemas/Id', description: Of the user or the room}
          type: {const: block_changed}
    server.call_changed:
      name: call_changed
      summary: Who is in a room's call. Only watching sessions receive it, also after each ready and for a room that they join
      payload:
        type: object
        required: [type, room, count]
        properties:
          by: {$ref: '#/components/schemas/Id', description: Who started it}
          count: {type: integer, description: 'Of participants; 0: there is no call', minimum: 0}
          declined: {type: boolean, description: Everybody who was rung has declined}
          id: {$ref: '#/components/schemas/Id', description: Its message; absent for the first seconds}
          quiet: {type: boolean, description: 'Somebody was not rung, because the caller has tried too often'}
          ring: {type: boolean, description: The receiver's devices should ring now}
          room: {$ref: '#/components/schemas/Id'}
          type: {const: call_changed}
          unanswered: {type: boolean, description: Nobody else has joined this direct call yet}
          users: {type: array, description: The first five, items: {$ref: '#/components/schemas/User'}, maxItems: 5}
          waiting: {type: array, description: 'Lists the members of a direct room who have neither answered nor declined, for 45 seconds', items: {$ref: '#/components/schemas/Id'}}
    server.categories_changed:
      name: categories_changed
      summary: 'An administrator has changed the categories of rooms: list them again'
      payload:
        type: object
        required: [type]
        properties:
          type: {const: categories_changed}
    server.checkpoint:
      name: checkpoint
      summary: A cursor for the client to store. The session has been sent everything before it. It arrives after catching up, with every heartbeat and, from stateless nodes, before most messages
      payload:
        type: object
        required: [type, cursor]
        properties:
          catching_up: {type: boolean, description: More missed events follow before live ones}
          cursor: {$ref: '#/components/schemas/Cursor'}
          type: {const: checkpoint}
    server.community_changed:
      name: community_changed
      summary: 'The community has a new name, logo or rule: read it and your rights again'
      payload:
        type: object
        required: [type]
        properties:
          name: {type: string, description: 'Only in emoji_changed: the emoji'}
          type: {const: community_changed}
          url: {type: string, description: 'Its image, as in the list; absent if it was removed'}
    server.delta:
      name: delta
      summary: More text of a message that is being streamed. The first one that a session receives of a message has offset 0 and the whole text so far; the others continue it without gaps
      payload:
        type: object
        required: [type, room, id, offset, text]
        properties:
          id: {$ref: '#/components/schemas/Id'}
          offset: {type: integer, description: 'Where text begins, in bytes of UTF-8', minimum: 0}
          room: {$ref: '#/components/schemas/Id'}
          text: {type: string}
          type: {const: delta}
    server.emoji_changed:
      name: emoji_changed
      summary: A custom emoji was added, replaced or removed. Without a name, read the list again
      payload:
        type: object
        required: [type]
        properties:
          name: {type: string, description: 'Only in emoji_changed: the emoji'}
          type: {const: emoji_changed}
          url: {type: string, description: 'Its image, as in the list; absent if it was removed'}
    server.error:
      name: error
      summary: A frame failed, or the connection is about to be closed
      payload:
        type: object
        required: [type, code, message]
        properties:
          code: {$ref: '#/components/schemas/Code'}
          errors: {type: array, description: 'With invalid_field and some others: which field, and what is wrong with it', items: {$ref: '#/components/schemas/FieldError'}}
          message: {type: string, description: A sentence for people}
          ref: {$ref: '#/components/schemas/Ref'}
          retry_after_ms: {type: integer, minimum: 1}
          type: {const: error}
    server.first_room:
      name: first_room
      summary: Precedes a ready of more than 100 rooms, if hello names one of them as first_room
      payload:
        type: object
        required: [type, user, room, resumed, prev]
        properties:
          items: {type: array, description: 'The newest messages, without thread_only replies and those of blocked users', items: {$ref: '#/components/schemas/Message'}}
          prev: {description: Null unless there are older ones, anyOf: [{$ref: '#/components/schemas/Id'}, {type: "null"}]}
          resumed: {type: boolean, description: 'In place of items, the room''s missed messages and their changes follow, and again after ready'}
          room: {$ref: '#/components/schemas/Room'}
          type: {const: first_room}
          user: {$ref: '#/components/schemas/User'}
          users: {type: array, description: Their authors, items: {$ref: '#/components/schemas/User'}}
    server.groups_changed:
      name: groups_changed
      summary: A group of people was created, changed or deleted. Not sent for sign-ons, or for people beyond the first 100
      payload:
        type: object
        required: [type]
        properties:
          type: {const: groups_changed}
    server.guests_changed:
      name: guests_changed
      summary: Says how many guests can read a room. It follows a guest's arrival or departure, a change of their account, and the deletion of a member's, at most once a second. It is not replayed
      payload:
        type: object
        required: [type, room, guests]
        properties:
          guests: {type: integer, minimum: 0}
          room: {$ref: '#/components/schemas/Id'}
          type: {const: guests_changed}
    server.interaction:
      name: interaction
      summary: A press or a command, for one of the bot's connections that have sent listen. Send answer within 10 seconds. It is not replayed
      payload:
        type: object
        required: [type, id, bot, room, user]
        properties:
          bot: {$ref: '#/components/schemas/Id', description: The system account for a system message}
          button: {type: string, description: The value of the pressed button}
          command: {type: string, description: The name of the command}
          data: {description: Of that message}
          id: {$ref: '#/components/schemas/Id', description: The same for a repeat; it contains no time}
          message: {$ref: '#/components/schemas/Id', description: The message that has it}
          room: {$ref: '#/components/schemas/Id'}
          room_key: {type: string}
          text: {type: string, description: What follows the name}
          thread: {$ref: '#/components/schemas/Id', description: 'The root of the thread that has the message, or in which the command was typed'}
          type: {const: interaction}
          user: {$ref: '#/components/schemas/InteractionUser'}
    server.later_changed:
      name: later_changed
      summary: One of the user's scheduled messages or reminders was added, changed, deleted or sent
      payload:
        type: object
        required: [type]
        properties:
          type: {const: later_changed}
    server.link_preview:
      name: link_preview
      summary: A message's link preview, without its image. In rooms of more than 250 members, watching sessions receive it in place of link_preview_changed
      payload:
        type: object
        required: [type, room, id]
        properties:
          id: {$ref: '#/components/schemas/Id'}
          no_image: {type: boolean, description: 'The preview is complete, so it needs no request', const: true}
          preview: {$ref: '#/components/schemas/LinkPreview', description: 'Absent: it has none'}
          room: {$ref: '#/components/schemas/Id'}
          type: {const: link_preview}
    server.link_preview_changed:
      name: link_preview_changed
      summary: 'A message has gained or lost its link preview: request it again'
      payload:
        type: object
        required: [type, room, id]
        properties:
          id: {$ref: '#/components/schemas/Id'}
          room: {$ref: '#/components/schemas/Id'}
          type: {const: link_preview_changed}
    server.member_joined:
      name: member_joined
      summary: A user joined a room, or has a new role there. In rooms of more than 250 members only the user's own sessions receive it; the others receive room_updated
      payload:
        type: object
        required: [type, room, user]
        properties:
          avatar: {$ref: '#/components/schemas/Avatar'}
          bot: {type: boolean}
          display_name: {type: string}
          guest: {type: boolean, description: The user is a guest of the server}
          role: {$ref: '#/components/schemas/RoleInRoom'}
          room: {$ref: '#/components/schemas/Id'}
          status: {type: string, description: The user's presence on this node, enum: [online, away, busy, offline]}
          sub: {type: string, description: The app's own id of user; only with --show-subjects}
          type: {const: member_joined}
          user: {$ref: '#/components/schemas/Id'}
          username: {type: string}
    server.member_left:
      name: member_left
      summary: A user left a room, or was removed. In rooms of more than 250 members only the user's own sessions receive it; the others receive room_updated
      payload:
        type: object
        required: [type, room, user]
        properties:
          by: {$ref: '#/components/schemas/Id', description: Who removed the user; their own id if they left}
          room: {$ref: '#/components/schemas/Id'}
          sub: {type: string, description: The app's own id of user; only with --show-subjects}
          type: {const: member_left}
          user: {$ref: '#/components/schemas/Id'}
    server.message:
      name: message
      summary: A new message
      payload:
        type: object
        required: [type, id, room, user, body, at]
        properties:
          at: {$ref: '#/components/schemas/Time'}
          attachments: {type: array, items: {$ref: '#/components/schemas/Attachment'}}
          author: {$ref: '#/components/schemas/User', description: 'Who wrote it, unless the session has been sent the name before'}
          body: {type: string, description: Empty if the message is deleted}
          data: {description: 'What an app has attached: any JSON value; removed when the message is deleted'}
          deleted: {type: boolean, description: The body is empty then, const: true}
          edited_at: {$ref: '#/components/schemas/Time'}
          event: {type: string, description: 'Set if the server has worded the message: "arrival" of its author, they have "added" the mentioned user, or started a "call". Users cannot change such a message. It is unread only for those whom it mentions'}
          everyone: {type: boolean, description: The whole room is mentioned, const: true}
          id: {$ref: '#/components/schemas/Id'}
          mention_count: {type: integer, description: 'The number of mentioned members, if groups raise it above 250. Then mentions has those whom the body names, and a few of the others. In a socket''s event these include the receiver, if mentioned', minimum: 1}
          mentions: {type: array, description: The members that the body mentions, items: {$ref: '#/components/schemas/Id'}}
          nonce: {type: string}
          reactions: {type: array, items: {$ref: '#/components/schemas/ReactionCount'}}
          reply_to: {$ref: '#/components/schemas/Id'}
          room: {$ref: '#/components/schemas/Id'}
          stream: {type: string, description: 'The state of a streamed message; absent after a later edit. While it is open, body is the text so far', enum: [open, finished, interrupted]}
          sub: {type: string, description: The app's own id of the author; only with --show-subjects}
          system: {type: boolean, description: 'An administrator or a backend posted it, as the built-in system account', const: true}
          thread: {$ref: '#/components/schemas/Thread', description: 'Absent without replies, and in results of a search'}
          thread_only: {type: boolean, description: 'A reply that only its thread shows, not the room''s timeline', const: true}
          type: {const: message}
          user: {$ref: '#/components/schemas/Id'}
    server.message_data:
      name: message_data
      summary: The new data of a message
      payload:
        type: object
        required: [type, room, id]
        properties:
          data: {description: 'Absent: it was removed'}
          id: {$ref: '#/components/schemas/Id'}
          room: {$ref: '#/components/schemas/Id'}
          type: {const: message_data}
    server.message_deleted:
      name: message_deleted
      summary: A message was deleted
      payload:
        type: object
        required: [type, room, id]
        properties:
          duplicate: {type: boolean, description: 'It was hidden, because another node has an earlier post with the same nonce'}
          id: {$ref: '#/components/schemas/Id'}
          room: {$ref: '#/components/schemas/Id'}
          sub: {type: string, description: The app's own id of user; only with --show-subjects}
          type: {const: message_deleted}
          user: {$ref: '#/components/schemas/Id', description: Who deleted it}
    server.message_details:
      name: message_details
      summary: Has what a message refers to, so that a crowd need not request it. In rooms of more than 250 members it precedes a new or edited message, for sessions that watch the room. It is not replayed
      payload:
        type: object
        required: [type, room, id]
        properties:
          id: {$ref: '#/components/schemas/Id'}
          linked: {$ref: '#/components/schemas/Message', description: 'Only for a watch with details: a message that it forwards or links to, if the receiver may read it. Each has a notice of its own'}
          quotes: {type: array, description: 'The message that it replies to, without its reactions', items: {$ref: '#/components/schemas/Message'}}
          room: {$ref: '#/components/schemas/Id'}
          type: {const: message_details}
          users: {type: array, description: 'The author of that, and up to 20 mentioned members', items: {$ref: '#/components/schemas/User'}}
    server.message_edited:
      name: message_edited
      summary: The new content of a message
      payload:
        type: object
        required: [type, room, id, user, body, edited_at]
        properties:
          body: {type: string}
          edited_at: {$ref: '#/components/schemas/Time'}
          everyone: {type: boolean}
          id: {$ref: '#/components/schemas/Id'}
          mention_count: {type: integer, description: As in a message}
          mentions: {type: array, items: {$ref: '#/components/schemas/Id'}}
          room: {$ref: '#/components/schemas/Id'}
          stream: {type: string, description: 'Finished or interrupted, if this is the end of a stream', enum: [open, finished, interrupted]}
          sub: {type: string, description: The app's own id of user; only with --show-subjects}
          type: {const: message_edited}
          user: {$ref: '#/components/schemas/Id'}
    server.messages_expired:
      name: messages_expired
      summary: The room's messages whose ids are less than before have expired. Drop them, with their reactions and pins
      payload:
        type: object
        required: [type, room, before]
        properties:
          before: {$ref: '#/components/schemas/Id'}
          room: {$ref: '#/components/schemas/Id'}
          type: {const: messages_expired}
    server.names_changed:
      name: names_changed
      summary: 'Members or authors of a room may have changed: read those on screen again. It goes to sessions that watch the room with details, in place of user_updated or when a member is disabled, banned or restored'
      payload:
        type: object
        required: [type, room]
        properties:
          room: {$ref: '#/components/schemas/Id'}
          type: {const: names_changed}
    server.notification_settings_changed:
      name: notification_settings_changed
      summary: The user has changed their notification settings, on any device
      payload:
        type: object
        required: [type, settings]
        properties:
          settings: {$ref: '#/components/schemas/NotificationSettings'}
          type: {const: notification_settings_changed}
    server.pause_changed:
      name: pause_changed
      summary: The user has paused or resumed their notifications, on any device
      payload:
        type: object
        required: [type]
        properties:
          type: {const: pause_changed}
          until: {$ref: '#/components/schemas/Time'}
    server.pin_changed:
      name: pin_changed
      summary: A message was pinned or unpinned. Deleting a message unpins it without this notice
      payload:
        type: object
        required: [type, room, id, pinned]
        properties:
          by: {$ref: '#/components/schemas/Id', description: 'The user who pinned it; absent for the operator, and if it is not pinned'}
          id: {$ref: '#/components/schemas/Id'}
          pinned: {type: boolean}
          room: {$ref: '#/components/schemas/Id'}
          type: {const: pin_changed}
    server.poll_changed:
      name: poll_changed
      summary: 'The results of a poll or an ask may have changed: request them again'
      payload:
        type: object
        required: [type, room, id]
        properties:
          id: {$ref: '#/components/schemas/Id'}
          room: {$ref: '#/components/schemas/Id'}
          type: {const: poll_changed}
    server.poll_results:
      name: poll_results
      summary: The totals of a poll or an ask. In rooms of more than 250 members, watching sessions receive it in place of poll_changed for the votes of other users
      payload:
        type: object
        required: [type, room, id, version, closed, voters, votes]
        properties:
          ask: {$ref: '#/components/schemas/Ask'}
          closed: {type: boolean}
          id: {$ref: '#/components/schemas/Id'}
          room: {$ref: '#/components/schemas/Id'}
          type: {const: poll_results}
          version: {type: string}
          voters: {type: integer}
          votes: {type: array, description: Of each option, items: {type: integer}}
    server.pong:
      name: pong
      summary: The response to ping
      payload:
        type: object
        required: [type]
        properties:
          ref: {$ref: '#/components/schemas/Ref'}
          type: {const: pong}
    server.presence:
      name: presence
      summary: A user's new status. For rooms of more than 250 members it names the room and the number of its online members instead
      payload:
        type: object
        required: [type]
        properties:
          online: {type: integer, minimum: 0}
          room: {$ref: '#/components/schemas/Id'}
          status: {type: string, enum: [online, away, busy, offline]}
          sub: {type: string, description: The app's own id of user; only with --show-subjects}
          type: {const: presence}
          user: {$ref: '#/components/schemas/Id'}
    server.profile_changed:
      name: profile_changed
      summary: A user has changed their title, status or time zone
      payload:
        type: object
        required: [type, user]
        properties:
          profile: {$ref: '#/components/schemas/ProfileTexts', description: Saves watching sessions the request}
          type: {const: profile_changed}
          user: {$ref: '#/components/schemas/Id'}
    server.reaction:
      name: reaction
      summary: A user reacted to a message, or removed the reaction
      payload:
        type: object
        required: [type, room, id, user, emoji, count]
        properties:
          count: {type: integer, description: The emoji's new count, minimum: 0}
          emoji: {$ref: '#/components/schemas/Emoji'}
          id: {$ref: '#/components/schemas/Id'}
          remove: {type: boolean}
          room: {$ref: '#/components/schemas/Id'}
          sub: {type: string, description: The app's own id of user; only with --show-subjects}
          type: {const: reaction}
          user: {$ref: '#/components/schemas/Id'}
    server.reaction_count:
      name: reaction_count
      summary: The number of users who react to a message with an emoji. In rooms of more than 250 members, watching sessions receive it in place of the reactions of other users
      payload:
        type: object
        required: [type, room, id, emoji, count]
        properties:
          count: {type: integer, description: Without users whom the receiver blocks, minimum: 0}
          emoji: {$ref: '#/components/schemas/Emoji'}
          id: {$ref: '#/components/schemas/Id'}
          room: {$ref: '#/components/schemas/Id'}
          type: {const: reaction_count}
    server.read:
      name: read
      summary: A user has read up to a message. In rooms of more than 250 members only the user's own sessions receive it. See also the query parameter markers
      payload:
        type: object
        required: [type, room, user, id]
        properties:
          id: {$ref: '#/components/schemas/Id'}
          room: {$ref: '#/components/schemas/Id'}
          sub: {type: string, description: The app's own id of user; only with --show-subjects}
          type: {const: read}
          user: {$ref: '#/components/schemas/Id'}
    server.ready:
      name: ready
      summary: The first notice of a session
      payload:
        type: object
        required: [type, user, node, rooms, cursor, resumed, heartbeat, max_message, at]
        properties:
          at: {$ref: '#/components/schemas/Time', description: 'The time on the node''s clock, for clients whose own clock is wrong'}
          build: {type: string, description: Tells a watching session which build of the web client this node serves}
          catching_up: {type: boolean, description: 'The missed events must first be read from the log. Live events follow the first checkpoint without this field. Absent: the session is live at once'}
          crowd: {type: boolean, description: Tells a watching session that the server has more than 250 accounts. A notice that everybody receives should then cause requests only after a random delay}
          cursor: {$ref: '#/components/schemas/Cursor', description: 'Where the session starts. It may lie before the cursor that the client sent, if this node has not seen all of that yet: remember it'}
          features: {type: array, description: 'Names the optional features that this node has: "calls", or else "meetings"', items: {type: string}}
          has_archived: {type: boolean, description: Tells a client whose hello had archived that the user may have such rooms. GET /inbox lists them}
          heartbeat: {$ref: '#/components/schemas/Heartbeat'}
          max_message: {type: integer, description: The most bytes of UTF-8 that the body of a message may have, minimum: 1}
          node: {type: string, description: The node that serves the session}
          resumed: {type: boolean, description: 'The client''s cursor was accepted: the missed events follow, then a checkpoint'}
          rooms: {type: array, items: {$ref: '#/components/schemas/Room'}}
          type: {const: ready}
          user: {$ref: '#/components/schemas/User'}
          watching: {type: boolean, description: 'Confirms the watch of hello. Absent: the session receives every notice at once'}
    server.reset:
      name: reset
      summary: 'The node cannot resume from the client''s cursor: load the newest pages, and continue from here'
      payload:
        type: object
        required: [type, reason]
        properties:
          reason: {type: string}
          type: {const: reset}
    server.retention_changed:
      name: retention_changed
      summary: The retention of a room or of the server has changed
      payload:
        type: object
        required: [type]
        properties:
          room: {$ref: '#/components/schemas/Id', description: 'Absent: that of the server, and so of any room'}
          type: {const: retention_changed}
    server.room_created:
      name: room_created
      summary: A room was created with the user in it
      payload:
        type: object
        required: [type, id, name, topic, private, direct, members]
        properties:
          announcement: {type: boolean, description: 'Only moderators, administrators and bots post', const: true}
          archived: {type: boolean, description: 'Members can read and leave the room, but not write', const: true}
          avatar: {$ref: '#/components/schemas/Avatar', description: 'The URL of a small image, relative to the server''s; it changes with the image'}
          data: {description: 'What an app has attached: any JSON value'}
          default: {type: boolean, description: New accounts join it, const: true}
          direct: {type: boolean}
          id: {$ref: '#/components/schemas/Id'}
          members: {type: integer, minimum: 0}
          name: {type: string, description: Like a username; empty for direct rooms}
          private: {type: boolean}
          published_from: {$ref: '#/components/schemas/Id', description: 'Set if anybody can read the room on the web, at public/ROOM/ below the server''s URL. Messages with a greater id may be there, at public/ROOM/messages/ID'}
          slow_mode_s: {type: integer, description: How many seconds a member must wait between posts, minimum: 1, maximum: 21600}
          thread_replies: {type: boolean, description: 'In an announcement room, members may post replies with thread_only', const: true}
          title: {type: string, description: 'What people call the room, in any script; absent: its name', minLength: 1, maxLength: 100}
          topic: {type: string}
          type: {const: room_created}
    server.room_deleted:
      name: room_deleted
      summary: A room was deleted, with its messages
      payload:
        type: object
        required: [type, id, room]
        properties:
          id: {$ref: '#/components/schemas/Id'}
          room: {$ref: '#/components/schemas/Id'}
          type: {const: room_deleted}
    server.room_preferences_changed:
      name: room_preferences_changed
      summary: The user has changed a preference for a room, on any device
      payload:
        type: object
        required: [type, field, room]
        properties:
          favorite: {type: boolean, description: The sidebar lists it first, const: true}
          field: {type: string, enum: [level, muted, read_up_to, favorite, urgent]}
          level: {type: string, description: 'Absent: by the user''s settings', enum: [all, mentions, nothing]}
          muted: {type: boolean, description: 'Only followed threads notify, and a badge counts only those and mentions', const: true}
          read_up_to: {$ref: '#/components/schemas/Id', description: The user has marked what follows it as unread. Read markers only move forward}
          room: {$ref: '#/components/schemas/Id'}
          type: {const: room_preferences_changed}
          urgent: {type: boolean, description: 'Urgent messages pass quiet hours, a pause, a mute and the level', const: true}
    server.room_updated:
      name: room_updated
      summary: A room has a new name, topic, data, privacy or rules, or was archived or opened again. In rooms of more than 250 members also a new number of members, once a second
      payload:
        type: object
        required: [type, id, name, topic, private, direct, members]
        properties:
          announcement: {type: boolean, description: 'Only moderators, administrators and bots post', const: true}
          archived: {type: boolean, description: 'Members can read and leave the room, but not write', const: true}
          avatar: {$ref: '#/components/schemas/Avatar', description: 'The URL of a small image, relative to the server''s; it changes with the image'}
          data: {description: 'What an app has attached: any JSON value'}
          default: {type: boolean, description: New accounts join it, const: true}
          direct: {type: boolean}
          id: {$ref: '#/components/schemas/Id'}
          members: {type: integer, minimum: 0}
          name: {type: string, description: Like a username; empty for direct rooms}
          private: {type: boolean}
          published_from: {$ref: '#/components/schemas/Id', description: 'Set if anybody can read the room on the web, at public/ROOM/ below the server''s URL. Messages with a greater id may be there, at public/ROOM/messages/ID'}
          slow_mode_s: {type: integer, description: How many seconds a member must wait between posts, minimum: 1, maximum: 21600}
          thread_replies: {type: boolean, description: 'In an announcement room, members may post replies with thread_only', const: true}
          title: {type: string, description: 'What people call the room, in any script; absent: its name', minLength: 1, maxLength: 100}
          topic: {type: string}
          type: {const: room_updated}
    server.saved_changed:
      name: saved_changed
      summary: The user has saved a message or removed it, on any device
      payload:
        type: object
        required: [type, id, saved]
        properties:
          id: {$ref: '#/components/schemas/Id'}
          saved: {type: boolean}
          type: {const: saved_changed}
    server.seen_changed:
      name: seen_changed
      summary: The user has seen messages out of order or marked a thread as unread, on any device
      payload:
        type: object
        required: [type, room, ranges]
        properties:
          mentions_through: {$ref: '#/components/schemas/Id', description: The room's messages up to this id are seen if they mention the user}
          ranges: {type: array, description: Oldest first, items: {$ref: '#/components/schemas/SeenRange'}}
          read_up_to: {$ref: '#/components/schemas/Id', description: 'Of a thread: the replies after it are unread, wherever the marker is'}
          room: {$ref: '#/components/schemas/Id'}
          thread: {$ref: '#/components/schemas/Id', description: Its root; absent for the room's timeline}
          type: {const: seen_changed}
    server.signal:
      name: signal
      summary: An event that an application defines
      payload:
        type: object
        required: [type, room, user, name]
        properties:
          data: {$ref: '#/components/schemas/SignalData'}
          name: {$ref: '#/components/schemas/SignalName'}
          room: {$ref: '#/components/schemas/Id'}
          sub: {type: string, description: The app's own id of user; only with --show-subjects}
          type: {const: signal}
          user: {$ref: '#/components/schemas/Id'}
    server.thread_changed:
      name: thread_changed
      summary: The user has read, followed or unfollowed a thread, on any device
      payload:
        type: object
        required: [type, room, id]
        properties:
          following: {type: boolean}
          id: {$ref: '#/components/schemas/Id'}
          last_read: {$ref: '#/components/schemas/Id'}
          room: {$ref: '#/components/schemas/Id'}
          type: {const: thread_changed}
    server.thread_updated:
      name: thread_updated
      summary: The new summary of a message's thread, after a reply was posted or deleted
      payload:
        type: object
        required: [type, room, id]
        properties:
          id: {$ref: '#/components/schemas/Id'}
          room: {$ref: '#/components/schemas/Id'}
          thread: {$ref: '#/components/schemas/Thread', description: 'Absent: no reply is left'}
          type: {const: thread_updated}
    server.trusted:
      name: trusted
      summary: 'You are no longer a newcomer: load your rights again'
      payload:
        type: object
        required: [type]
        properties:
          type: {const: trusted}
    server.typing:
      name: typing
      summary: A user is typing; in rooms of more than 250 members, how many users are. Where 32 or more sessions are connected it may be delayed by up to 250 ms
      payload:
        type: object
        required: [type, room]
        properties:
          count: {type: integer, minimum: 0}
          room: {$ref: '#/components/schemas/Id'}
          sub: {type: string, description: The app's own id of user; only with --show-subjects}
          type: {const: typing}
          user: {$ref: '#/components/schemas/Id'}
    server.user_updated:
      name: user_updated
      summary: A user has a new name, avatar or role. It goes to rooms of up to 250 members, and to sessions that watch a larger one or the user with details. It is not replayed
      payload:
        type: object
        required: [type, id, username, display_name, role, bot]
        properties:
          avatar: {$ref: '#/components/schemas/Avatar', description: 'The URL of a small image, relative to the server''s; it changes with the image'}
          bot: {type: boolean}
          display_name: {type: string, maxLength: 100}
          id: {$ref: '#/components/schemas/Id'}
          role: {$ref: '#/components/schemas/ServerRole', description: 'On the server, not in a room'}
          sub: {type: string, description: The app's own id of the user; only with --show-subjects}
          type: {const: user_updated}
          username: {$ref: '#/components/schemas/ShownName', description: 'With a suffix, ~xxxxx, if an earlier account of another node has the name'}
  schemas:
    AckHistory:
      type: object
      description: The response to history, oldest message first
      required: [type, items, prev, next]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Message'}}
        next: {description: Pass as after; null at the end, anyOf: [{$ref: '#/components/schemas/Id'}, {type: "null"}]}
        prev: {description: Pass as before; null at the beginning, anyOf: [{$ref: '#/components/schemas/Id'}, {type: "null"}]}
        ref: {$ref: '#/components/schemas/Ref'}
        type: {const: ack}
        users: {type: array, description: 'Who wrote the messages, each once', items: {$ref: '#/components/schemas/User'}}
    AckJoin:
      type: object
      description: The response to join
      required: [type, room, position, durability]
      properties:
        durability: {$ref: '#/components/schemas/Durability'}
        position: {$ref: '#/components/schemas/Position'}
        ref: {$ref: '#/components/schemas/Ref'}
        room: {$ref: '#/components/schemas/Room'}
        type: {const: ack}
    AckPlain:
      type: object
      description: 'The response to a frame that stores nothing: typing, presence and signal'
      required: [type, ref]
      properties:
        ref: {$ref: '#/components/schemas/Ref'}
        type: {const: ack}
      additionalProperties: false
    AckPost:
      type: object
      description: 'The response to post: the new message, or the first one with its nonce'
      required: [type, id, at, position, durability]
      properties:
        at: {$ref: '#/components/schemas/Time'}
        durability: {$ref: '#/components/schemas/Durability'}
        id: {$ref: '#/components/schemas/Id'}
        position: {$ref: '#/components/schemas/Position'}
        ref: {$ref: '#/components/schemas/Ref'}
        type: {const: ack}
    AckResult:
      type: object
      description: The response to a frame that has a result, which the summary of that frame names
      required: [type, result]
      properties:
        durability: {$ref: '#/components/schemas/Durability'}
        position: {$ref: '#/components/schemas/Position'}
        ref: {$ref: '#/components/schemas/Ref'}
        result: {anyOf: [{$ref: '#/components/schemas/PinList'}, {$ref: '#/components/schemas/Rights'}, {$ref: '#/components/schemas/Rules'}, {$ref: '#/components/schemas/RoomBanList'}, {$ref: '#/components/schemas/ReportList'}, {$ref: '#/components/schemas/Preferences'}, {$ref: '#/components/schemas/NotificationSettings'}, {$ref: '#/components/schemas/RoomPreferences'}]}
        type: {const: ack}
        unconfirmed: {type: boolean, description: 'The write is stored, but that another node may have acted without it'}
    AckSearch:
      type: object
      description: The response to search, newest message first. A page may be short or empty although there are more
      required: [type, items, next, incomplete]
      properties:
        excluded: {type: array, description: 'The words of q that leave messages out, such as -rf', items: {type: string}}
        incomplete: {type: boolean, description: The node is still indexing its messages}
        items: {type: array, items: {$ref: '#/components/schemas/FoundMessage'}}
        literal: {type: string, description: 'With excluded: the search that takes them as text'}
        next: {description: Pass as after; null at the end, anyOf: [{$ref: '#/components/schemas/Id'}, {type: "null"}]}
        ref: {$ref: '#/components/schemas/Ref'}
        type: {const: ack}
    AckWrite:
      type: object
      description: The response to a write without a result, such as edit, delete, react, leave and read
      required: [type, position, durability]
      properties:
        durability: {$ref: '#/components/schemas/Durability'}
        position: {$ref: '#/components/schemas/Position'}
        ref: {$ref: '#/components/schemas/Ref'}
        type: {const: ack}
      additionalProperties: false
    ActivityAck:
      type: object
      description: The response to activity
      required: [type, items, next, rooms]
      properties:
        asks: {type: array, description: 'Has messages that wait for the user''s answer, read or not: urgent ones first, then the newest. Only the first page has them: at most 20, and fewer if they are long', items: {$ref: '#/components/schemas/Message'}}
        items: {type: array, items: {$ref: '#/components/schemas/ActivityEntry'}}
        next: {anyOf: [{$ref: '#/components/schemas/ListCursor'}, {type: "null"}]}
        ref: {$ref: '#/components/schemas/Ref'}
        rooms: {type: array, description: 'Has the unread replies with thread_only, for each room that has any. The counts of a room do not include them: add the two for its badge. Every page has the whole list: at most 1,000 rooms, those with the newest replies', items: {$ref: '#/components/schemas/RoomActivity'}}
        type: {const: ack}
        users: {type: array, description: 'Who wrote the messages, each once', items: {$ref: '#/components/schemas/User'}}
    ActivityEntry:
      type: object
      description: A message that mentions the user, or the newest reply of a thread that they follow
      required: [kind, message, unread]
      properties:
        kind: {type: string, enum: [mention, thread]}
        message: {$ref: '#/components/schemas/Message'}
        root: {$ref: '#/components/schemas/Message', description: Of a thread}
        state: {$ref: '#/components/schemas/ThreadState', description: Of a thread}
        unread: {type: boolean, description: 'The mention is, or any reply of the thread'}
    AppendAck:
      type: object
      description: The response to append
      required: [type, ref, offset]
      properties:
        offset: {type: integer, description: 'The length of the text so far, in bytes of UTF-8', minimum: 0}
        ref: {$ref: '#/components/schemas/Ref'}
        type: {const: ack}
    Ask:
      type: object
      description: The state of a message that needs an answer
      required: [kind, need, ends_at, asked, void, outcome]
      properties:
        asked: {type: integer, description: The number of people, minimum: 0}
        ends_at: {$ref: '#/components/schemas/Time'}
        kind: {type: string, enum: [acknowledge, approve]}
        need: {type: string, description: How many must agree, enum: [one, all]}
        outcome: {type: string, description: Declined after one refusal. It is closed or expired if the ask has ended without a decision, enum: [pending, acknowledged, approved, declined, closed, expired]}
        urgent: {type: boolean}
        void: {type: integer, description: How many of them have answered only an earlier text, minimum: 0}
    Attachment:
      type: object
      description: An uploaded file that a message shows. Its id is that of the upload
      required: [id, name, size, type, url]
      properties:
        description: {type: string, description: 'Alternative text, for those who do not see the file'}
        height: {type: integer, minimum: 1}
        id: {$ref: '#/components/schemas/Id'}
        name: {type: string}
        preview: {type: string, description: 'Like url, for an image of at most 1280 pixels'}
        size: {type: integer, description: Bytes, minimum: 0}
        type: {type: string, description: A media type}
        url: {type: string, description: 'Where the file is, relative to the server''s address. Anyone who may read the message may read it'}
        width: {type: integer, description: 'Of an image, as it is displayed', minimum: 1}
    Avatar:
      type: string
      description: The URL of a small image, relative to the server's. It changes with the image; absent if there is none
    Ban:
      type: object
      description: A banned user or network
      required: [reason, created_at]
      properties:
        by: {$ref: '#/components/schemas/Id', description: The administrator or moderator who created it; absent if the operator did}
        created_at: {$ref: '#/components/schemas/Time'}
        network: {type: string, description: 'An address with a prefix length: 203.0.113.0/24, 2001:db8::/32', examples: [203.0.113.0/24]}
        reason: {type: string}
        until: {$ref: '#/components/schemas/Time', description: The end; absent if the ban is permanent}
        user: {$ref: '#/components/schemas/Id'}
    Code:
      type: string
      description: Stable, for programs. protocol_error comes before a close with 4002
      enum: [invalid_json, invalid_field, unauthorized, forbidden, not_found, conflict, too_large, rate_limited, not_caught_up, unavailable, internal, protocol_error]
    Counts:
      type: object
      description: Numbers of unread messages; 100 means that many or more
      required: [unread, mentions]
      properties:
        mentions: {type: integer, minimum: 0, maximum: 100}
        unread: {type: integer, minimum: 0, maximum: 100}
    Cursor:
      type: string
      description: The position of a session. Opaque; valid on any node
    Durability:
      type: string
      description: Where a write is stored, synced, when it is acknowledged. local is this node; one is also a peer; majority is more than half of all members
      enum: [local, one, majority]
    Emoji:
      type: string
      description: One emoji, or the name of a custom one between colons
      minLength: 1
      maxLength: 64
    FieldError:
      type: object
      description: What is wrong with a field or parameter of a request
      required: [field, code]
      properties:
        code: {type: string, description: 'Required, too_short, too_long, malformed, taken, unknown or wrong'}
        field: {type: string}
    FoundMessage:
      type: object
      description: A message that a search has found
      required: [id, room, user, body, at, marks]
      properties:
        at: {$ref: '#/components/schemas/Time'}
        attachments: {type: array, items: {$ref: '#/components/schemas/Attachment'}}
        body: {type: string, description: Empty if the message is deleted}
        data: {description: 'What an app has attached: any JSON value; removed when the message is deleted'}
        deleted: {type: boolean, description: The body is empty then, const: true}
        edited_at: {$ref: '#/components/schemas/Time'}
        event: {type: string, description: 'Set if the server has worded the message: "arrival" of its author, they have "added" the mentioned user, or started a "call". Users cannot change such a message. It is unread only for those whom it mentions'}
        everyone: {type: boolean, description: The whole room is mentioned, const: true}
        id: {$ref: '#/components/schemas/Id'}
        marks: {type: array, description: 'The parts of the body that match: start and end, in UTF-16 code units as in JavaScript', items: {type: array, items: {type: integer, minimum: 0}, minItems: 2, maxItems: 2}}
        matched_attachments: {type: array, description: The indexes of the attachments whose name or description matches, items: {type: integer, minimum: 0}}
        mention_count: {type: integer, description: 'The number of mentioned members, if groups raise it above 250. Then mentions has those whom the body names, and a few of the others. In a socket''s event these include the receiver, if mentioned', minimum: 1}
        mentions: {type: array, description: The members that the body mentions, items: {$ref: '#/components/schemas/Id'}}
        nonce: {type: string}
        reactions: {type: array, items: {$ref: '#/components/schemas/ReactionCount'}}
        reply_to: {$ref: '#/components/schemas/Id'}
        room: {$ref: '#/components/schemas/Id'}
        stream: {type: string, description: 'The state of a streamed message; absent after a later edit. While it is open, body is the text so far', enum: [open, finished, interrupted]}
        sub: {type: string, description: The app's own id of the author; only with --show-subjects}
        system: {type: boolean, description: 'An administrator or a backend posted it, as the built-in system account', const: true}
        thread: {$ref: '#/components/schemas/Thread', description: 'Absent without replies, and in results of a search'}
        thread_only: {type: boolean, description: 'A reply that only its thread shows, not the room''s timeline', const: true}
        user: {$ref: '#/components/schemas/Id'}
    GetAck:
      type: object
      description: The response to get
      required: [type, responses]
      properties:
        ref: {$ref: '#/components/schemas/Ref'}
        responses: {type: array, description: In the order of the paths, items: {$ref: '#/components/schemas/PathResponse'}}
        type: {const: ack}
    Heartbeat:
      type: object
      description: How long the server may be silent
      required: [interval_ms, timeout_ms]
      properties:
        interval_ms: {type: integer, minimum: 0}
        timeout_ms: {type: integer, minimum: 0}
    Id:
      type: string
      description: A ULID; ids of messages sort by time
      examples: [01JD4ZV8E50008XKQ2M7T3W9RC]
      pattern: ^[0-7][0-9A-HJKMNP-TV-Z]{25}$
    IdOrName:
      type: string
      description: An id or a name; also `key:` and a room's key, or `sub:` and the subject of a user's tokens. An ambiguous name is a conflict
    InteractionUser:
      type: object
      description: The user who has pressed a button or run a command
      required: [id, username, display_name, role, bot]
      properties:
        avatar: {$ref: '#/components/schemas/Avatar', description: 'The URL of a small image, relative to the server''s; it changes with the image'}
        bot: {type: boolean}
        display_name: {type: string, maxLength: 100}
        id: {$ref: '#/components/schemas/Id'}
        role: {$ref: '#/components/schemas/ServerRole', description: 'On the server, not in a room'}
        sub: {type: string, description: 'Of their JWTs; without --show-subjects only for webhooks, and bots that are administrators'}
        username: {$ref: '#/components/schemas/ShownName', description: 'With a suffix, ~xxxxx, if an earlier account of another node has the name'}
    Last:
      type: object
      description: The id and time of a room's newest message
      required: [id, at]
      properties:
        at: {$ref: '#/components/schemas/Time'}
        id: {$ref: '#/components/schemas/Id'}
    LinkAnimation:
      type: object
      description: The size of a linked GIF, in pixels
      required: [width, height]
      properties:
        height: {type: integer}
        width: {type: integer}
    LinkPreview:
      type: object
      description: What a linked page says about itself, as plain text
      required: [url, title]
      properties:
        animation: {$ref: '#/components/schemas/LinkAnimation', description: 'Set if the image is the first frame of a GIF, which /messages/{id}/animation sends'}
        description: {type: string}
        image: {type: string, description: 'A JPEG of at most 320 pixels a side, as a data: URL'}
        site: {type: string, description: The name that the site gives itself}
        title: {type: string}
        url: {type: string, description: As in the message}
    ListCursor:
      type: string
      description: Pass it as after for the next page; null at the end
      minLength: 1
    Message:
      type: object
      description: A message in a room
      required: [id, room, user, body, at]
      properties:
        at: {$ref: '#/components/schemas/Time'}
        attachments: {type: array, items: {$ref: '#/components/schemas/Attachment'}}
        body: {type: string, description: Empty if the message is deleted}
        data: {description: 'What an app has attached: any JSON value; removed when the message is deleted'}
        deleted: {type: boolean, description: The body is empty then, const: true}
        edited_at: {$ref: '#/components/schemas/Time'}
        event: {type: string, description: 'Set if the server has worded the message: "arrival" of its author, they have "added" the mentioned user, or started a "call". Users cannot change such a message. It is unread only for those whom it mentions'}
        everyone: {type: boolean, description: The whole room is mentioned, const: true}
        id: {$ref: '#/components/schemas/Id'}
        mention_count: {type: integer, description: 'The number of mentioned members, if groups raise it above 250. Then mentions has those whom the body names, and a few of the others. In a socket''s event these include the receiver, if mentioned', minimum: 1}
        mentions: {type: array, description: The members that the body mentions, items: {$ref: '#/components/schemas/Id'}}
        nonce: {type: string}
        reactions: {type: array, items: {$ref: '#/components/schemas/ReactionCount'}}
        reply_to: {$ref: '#/components/schemas/Id'}
        room: {$ref: '#/components/schemas/Id'}
        stream: {type: string, description: 'The state of a streamed message; absent after a later edit. While it is open, body is the text so far', enum: [open, finished, interrupted]}
        sub: {type: string, description: The app's own id of the author; only with --show-subjects}
        system: {type: boolean, description: 'An administrator or a backend posted it, as the built-in system account', const: true}
        thread: {$ref: '#/components/schemas/Thread', description: 'Absent without replies, and in results of a search'}
        thread_only: {type: boolean, description: 'A reply that only its thread shows, not the room''s timeline', const: true}
        user: {$ref: '#/components/schemas/Id'}
    NewAttachment:
      type: object
      description: A file of the sender, to show with a message
      required: [id]
      properties:
        description: {type: string, description: 'Alternative text, for those who do not see the file', maxLength: 1000}
        id: {$ref: '#/components/schemas/Id'}
    NewReport:
      type: object
      description: Why a user reports a message. Reporting it again replaces the reason
      properties:
        reason: {type: string, maxLength: 300}
      additionalProperties: false
    NewRoomBan:
      type: object
      description: A ban from a room. A second ban of a user replaces its reason
      required: [user]
      properties:
        delete_messages: {type: boolean, description: 'Also deletes all the user''s messages and reactions in the room, a large number of them in the background. A moderator of the server who has no role in the room may do that only to a newcomer'}
        reason: {type: string, maxLength: 300}
        user: {$ref: '#/components/schemas/IdOrName'}
      additionalProperties: false
    NewcomerRights:
      type: object
      description: What limits a new account until its wait ends, or a moderator trusts it
      required: [wait_ms, posted, rooms, max_rooms, max_upload]
      properties:
        direct_later: {type: boolean}
        max_rooms: {type: integer, minimum: 1}
        max_upload: {type: integer, description: Bytes of a file, minimum: 1}
        paused_ms: {type: integer, description: How much longer a moderator's pause keeps all newcomers from posting, minimum: 1}
        posted: {type: boolean, description: The wait has started}
        rooms: {type: array, description: 'Those in which the caller has posted, without direct ones', items: {$ref: '#/components/schemas/Id'}}
        rooms_later: {type: boolean, description: 'And DirectLater are set if only the wait keeps the caller from creating rooms, or from starting direct ones'}
        wait_ms: {type: integer, description: What is left of the wait. It starts with the first post outside of direct rooms, minimum: 0}
    NotificationSettings:
      type: object
      description: A user's settings for all rooms
      properties:
        level: {type: string, description: 'Applies to rooms without a level of their own; absent: mentions, or all in app mode. Direct rooms have all, unless this is nothing', enum: [all, mentions, nothing]}
        quiet_hours: {$ref: '#/components/schemas/QuietHours'}
      additionalProperties: false
    PathResponse:
      type: object
      description: What GET returns for one path
      required: [status]
      properties:
        body: {description: 'The route''s result, or a problem'}
        etag: {type: string, description: 'If the frame has etags, except for a short body'}
        retry_after_ms: {type: integer, minimum: 1}
        status: {type: integer, description: 'Of HTTP. After 400 and 413, request the path by HTTP'}
    Pin:
      type: object
      description: A pinned message
      required: [message, at]
      properties:
        at: {$ref: '#/components/schemas/Time', description: When it was pinned}
        by: {$ref: '#/components/schemas/Id', description: The user who pinned it; absent for the operator}
        message: {$ref: '#/components/schemas/Message'}
    PinList:
      type: object
      description: The pins of a room, or a page of them
      required: [items, users]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Pin'}}
        next: {type: string, description: 'The cursor of the next page, to pass as after; absent at the end'}
        users: {type: array, description: 'The authors of the messages, and the users who pinned them', items: {$ref: '#/components/schemas/User'}}
    PollVote:
      type: object
      description: One user's choice
      required: [options]
      properties:
        options: {type: array, description: 'Counted from 0; none withdraws the vote. In an ask, 0 acknowledges or approves, and 1 declines', items: {type: integer}}
        version: {type: string, description: 'If set, the vote is refused unless the poll still has this version'}
      additionalProperties: false
    Position:
      type: string
      description: The state after a write. A REST request that sends it as Klatch-After gets a response that is not older
    Preferences:
      type: object
      description: All of a user's preferences
      required: [notifications, rooms]
      properties:
        notifications: {$ref: '#/components/schemas/NotificationSettings'}
        rooms: {type: array, description: Those of the user's rooms that have any, items: {$ref: '#/components/schemas/RoomPreferences'}}
    ProfileTexts:
      type: object
      description: What a user says about themselves
      properties:
        status: {type: string}
        status_until: {$ref: '#/components/schemas/Time'}
        time_zone: {type: string}
        title: {type: string}
    QuietHours:
      type: object
      description: The time of each day in which nothing notifies. It may span midnight
      required: [from, to, time_zone]
      properties:
        all_day: {type: array, description: 'Has up to six days that are quiet from midnight to midnight: mon, tue, wed, thu, fri, sat or sun', items: {type: string}}
        from: {type: string, description: 'Such as 22:00'}
        time_zone: {type: string, description: Such as Europe/Berlin}
        to: {type: string, description: 'Such as 07:00, which is no longer quiet'}
      additionalProperties: false
    ReactionCount:
      type: object
      description: How many users reacted with one emoji
      required: [emoji, count, me]
      properties:
        count: {type: integer, minimum: 1}
        emoji: {$ref: '#/components/schemas/Emoji'}
        me: {type: boolean, description: The reader is one of them; false in events that go to many}
    ReactionRemoval:
      type: object
      description: 'Selects reactions to a message: those with an emoji, those of a user, or the one with both'
      properties:
        emoji: {$ref: '#/components/schemas/Emoji'}
        user: {$ref: '#/components/schemas/IdOrName'}
      additionalProperties: false
    Ref:
      type: integer
      description: The client's number of a frame, 64 bits, signed
    Report:
      type: object
      description: One user's report of a message
      required: [by, at]
      properties:
        at: {$ref: '#/components/schemas/Time'}
        body: {type: string, description: 'The first 300 bytes of the message at that time, if its author has changed or deleted them since; for 30 days'}
        by: {$ref: '#/components/schemas/Id'}
        reason: {type: string}
    ReportList:
      type: object
      description: 'All messages with open reports that the caller may handle: the staff of the server those of all rooms, and the moderators of rooms those of theirs. Only administrators get those of their own messages'
      required: [items, users]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/ReportedMessage'}}
        next: {type: string, description: 'The cursor of the next page, to pass as after; absent at the end, and without limit and after'}
        users: {type: array, description: The authors and the reporters, items: {$ref: '#/components/schemas/User'}}
    ReportedMessage:
      type: object
      description: A message with its open reports, newest first
      required: [message, room, reports]
      properties:
        ban: {$ref: '#/components/schemas/Ban', description: Set for the staff of the server while the author is banned from the server}
        banned_from_room: {type: boolean, description: 'Set if the author is banned from the room, unless the caller may not see the room''s name'}
        message: {$ref: '#/components/schemas/Message'}
        newcomer: {type: boolean, description: 'Set for the staff of the server if the author is one, so that moderators may ban and delete them'}
        reports: {type: array, items: {$ref: '#/components/schemas/Report'}}
        room: {$ref: '#/components/schemas/ReportedRoom'}
    ReportedRoom:
      type: object
      description: The room of a reported message
      required: [id, name, private, direct]
      properties:
        direct: {type: boolean}
        id: {$ref: '#/components/schemas/Id'}
        name: {type: string, description: 'Empty for direct and deleted rooms, and for a moderator of the server in a private room that they are not in'}
        private: {type: boolean}
        title: {type: string}
    Right:
      type: string
      description: Something that a user may do; see docs/reference/permissions.md. Later versions may add some
      enum: [read, join, leave, post, reply, react, edit_own, delete_own, delete_others, change_room, make_private, make_public, add_members, set_roles, remove_members, archive_room, delete_room, pin, ban_members, set_rules, set_topic, mention_everyone, skip_slow_mode, report, create_room, invite, moderate, administer]
    Rights:
      type: object
      description: What the server would let the caller do
      required: [rights]
      properties:
        alone: {type: string, description: 'Says why nobody else reads a direct room: it is for the caller''s notes or alerts of reports, or the accounts of the others are banned, disabled or deleted', enum: [notes, alerts, banned, disabled, deleted]}
        app_mode: {type: boolean, description: 'Set outside of rooms if the server runs in app mode, which has no profiles'}
        banned: {type: boolean, description: Set if the caller is banned from the room}
        external_session: {type: boolean, description: 'Set outside of rooms if another app has signed the caller in, and so may change the user without notice'}
        factor_due: {type: boolean, description: Set outside of rooms for anybody who lacks a second factor that the server requires of them}
        factor_missing: {type: boolean, description: Set outside of rooms for an administrator or moderator who counts as a member until they add a required second factor}
        guests: {type: integer, description: 'How many guests can read the room, as in its audience. The notice guests_changed reports a new number', minimum: 1}
        members_manage: {type: boolean, description: 'Set if the room lets members add people, pin and set the topic'}
        mention_limit: {type: integer, description: 'How many other people a message of the caller may mention in the room, together with its edits. Mentions that would exceed it notify nobody. Absent if the server sets no such limit for the caller', minimum: 1}
        newcomer: {$ref: '#/components/schemas/NewcomerRights', description: Set outside of rooms while the caller is one. The notice trusted reports its end}
        no_direct_rooms: {type: boolean, description: Set outside of rooms if the caller may not start direct rooms}
        no_uploads: {type: boolean, description: Set outside of rooms if the caller may not upload files}
        post_in_ms: {type: integer, description: How long slow mode makes the caller's next post wait, minimum: 1}
        rights: {type: array, items: {$ref: '#/components/schemas/Right'}}
    RoleInRoom:
      type: string
      description: What a member may do in a room
      enum: [owner, moderator, member]
    Room:
      type: object
      description: A room as one user sees it
      required: [id, name, topic, private, direct, members, role, last, unread, mentions, last_read]
      properties:
        announcement: {type: boolean, description: 'Only moderators, administrators and bots post', const: true}
        archived: {type: boolean, description: 'Members can read and leave the room, but not write', const: true}
        avatar: {$ref: '#/components/schemas/Avatar', description: 'The URL of a small image, relative to the server''s; it changes with the image'}
        by_marker: {$ref: '#/components/schemas/Counts', description: 'Counts all messages after last_read. It is present if unread and mentions differ from that, because the user has seen later messages or marked the room as unread. In ready, those two always follow last_read'}
        data: {description: 'What an app has attached: any JSON value'}
        default: {type: boolean, description: New accounts join it, const: true}
        direct: {type: boolean}
        id: {$ref: '#/components/schemas/Id'}
        last: {description: The newest message; null in an empty room, anyOf: [{$ref: '#/components/schemas/Last'}, {type: "null"}]}
        last_read: {type: string, description: The id of the newest message read; empty if there is none}
        members: {type: integer, minimum: 0}
        mentions: {type: integer, description: 100 means that many or more, minimum: 0, maximum: 100}
        name: {type: string, description: Like a username; empty for direct rooms}
        private: {type: boolean}
        published_from: {$ref: '#/components/schemas/Id', description: 'Set if anybody can read the room on the web, at public/ROOM/ below the server''s URL. Messages with a greater id may be there, at public/ROOM/messages/ID'}
        role: {$ref: '#/components/schemas/RoomRole', description: Empty for users who are not members}
        slow_mode_s: {type: integer, description: How many seconds a member must wait between posts, minimum: 1, maximum: 21600}
        thread_replies: {type: boolean, description: 'In an announcement room, members may post replies with thread_only', const: true}
        title: {type: string, description: 'What people call the room, in any script; absent: its name', minLength: 1, maxLength: 100}
        topic: {type: string}
        unread: {type: integer, description: 'The number of unread messages up to last; 100 means that many or more. A reply with the data `{"klatch":{"aside":true}}`, which the browser client shows in its thread only, counts if it mentions the reader. Replies with thread_only count in the activity instead', minimum: 0, maximum: 100}
    RoomActivity:
      type: object
      description: Counts the unread replies of a room that only their threads show
      required: [room, unread, mentions]
      properties:
        mentions: {type: integer, minimum: 0, maximum: 100}
        room: {$ref: '#/components/schemas/Id'}
        unread: {type: integer, minimum: 0, maximum: 100}
    RoomBan:
      type: object
      description: Keeps a user out of a room. They can still read a public one
      required: [user, at]
      properties:
        at: {$ref: '#/components/schemas/Time'}
        by: {$ref: '#/components/schemas/Id', description: Absent for the operator}
        reason: {type: string}
        user: {$ref: '#/components/schemas/User'}
    RoomBanList:
      type: object
      description: All bans from a room, newest first
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/RoomBan'}}
    RoomOrName:
      type: string
      description: The id or the name of a room
      minLength: 1
      maxLength: 70
    RoomPreferences:
      type: object
      description: A user's preferences for one room
      required: [room]
      properties:
        favorite: {type: boolean, description: The sidebar lists it first, const: true}
        level: {type: string, description: 'Absent: by the user''s settings', enum: [all, mentions, nothing]}
        muted: {type: boolean, description: 'Only followed threads notify, and a badge counts only those and mentions', const: true}
        read_up_to: {$ref: '#/components/schemas/Id', description: The user has marked what follows it as unread. Read markers only move forward}
        room: {$ref: '#/components/schemas/Id'}
        urgent: {type: boolean, description: 'Urgent messages pass quiet hours, a pause, a mute and the level', const: true}
    RoomPreferencesChange:
      type: object
      description: Changes the fields that it has
      properties:
        favorite: {type: boolean}
        level: {type: string, enum: [all, mentions, nothing, default]}
        muted: {type: boolean}
        read_up_to: {type: string, description: 'An id; empty: no longer marked as unread'}
        urgent: {type: boolean}
      additionalProperties: false
    RoomRole:
      type: string
      description: A user's role in a room; empty if they are not a member
      enum: [owner, moderator, member, ""]
    RoomUnban:
      type: object
      description: Names the user whose ban to lift. They do not become a member again
      required: [user]
      properties:
        user: {$ref: '#/components/schemas/IdOrName'}
      additionalProperties: false
    Rules:
      type: object
      description: The rules of a room
      required: [announcement, slow_mode_s]
      properties:
        announcement: {type: boolean}
        members_manage: {type: boolean}
        slow_mode_s: {type: integer, minimum: 0}
        thread_replies: {type: boolean, description: Absent unless it is an announcement room}
    RulesChange:
      type: object
      description: Lists the rules of a room to change
      properties:
        announcement: {type: boolean, description: 'Lets only moderators, administrators and bots post and edit. All members can react'}
        members_manage: {type: boolean, description: 'Lets members who may post also add people, pin and set the topic. App mode ignores it'}
        slow_mode_s: {type: integer, description: 'How many seconds a member must wait between posts; 0: none. Moderators, administrators and bots do not wait', minimum: 0, maximum: 21600}
        thread_replies: {type: boolean, description: 'Lets the members of an announcement room post replies with thread_only, which mention at most 20 people'}
      additionalProperties: false
    SeenChange:
      type: object
      description: Changes what the user has seen. Ranges that their marker has passed are removed
      properties:
        keep: {type: boolean, description: Lets the replies after a thread's marker stay unread although the user replies}
        mentions_through: {$ref: '#/components/schemas/Id', description: Adds the room's messages up to this id that mention the user. A thread has no such marker}
        ranges: {type: array, description: 'To add, at most 32', items: {$ref: '#/components/schemas/SeenRange'}}
        thread: {$ref: '#/components/schemas/Id', description: Its root; absent for the room's timeline}
        unread_after: {$ref: '#/components/schemas/Id', description: 'Forgets the ranges that end after this id, and marks a thread as unread from there. For a room, also set its preference read_up_to'}
      additionalProperties: false
    SeenRange:
      type: object
      description: A run of messages that were all on the user's screen
      required: [after, through, count]
      properties:
        after: {$ref: '#/components/schemas/Id', description: The message before the first}
        count: {type: integer, description: At least so many of them are in the room's unread count, minimum: 0, maximum: 100}
        through: {$ref: '#/components/schemas/Id', description: The last}
      additionalProperties: false
    ServerRole:
      type: string
      description: What a user may do on the server
      enum: [admin, moderator, user, guest]
    ShownName:
      type: string
      description: A name, with a suffix ~xxxxx if another user or room had it first
      pattern: ^[a-z0-9._-]{1,64}(~[a-z0-9]+)?$
    SignalData:
      description: Anything of null, booleans, 64-bit integers and floats, strings, arrays and maps with strings as keys, up to 16 levels and 4,096 elements of one array or map; in CBOR also byte strings
    SignalName:
      type: string
      description: The name of an application's own event
      minLength: 1
      maxLength: 64
    Thread:
      type: object
      description: Summarises the replies to a message, without deleted ones
      required: [replies, last, participants]
      properties:
        last: {$ref: '#/components/schemas/Last'}
        participants: {type: array, description: 'Who wrote the last ten replies, the latest first', items: {$ref: '#/components/schemas/Id'}}
        replies: {type: integer, minimum: 1}
    ThreadAck:
      type: object
      description: The response to thread
      required: [type, following, unread, mentions]
      properties:
        following: {type: boolean}
        last_read: {$ref: '#/components/schemas/Id', description: The user's marker of the thread}
        mentions: {type: integer, description: Those of them that mention the user, minimum: 0, maximum: 100}
        ref: {$ref: '#/components/schemas/Ref'}
        type: {const: ack}
        unread: {type: integer, description: 'The number of unread replies, or only of mentions if the user does not follow the thread; 100 means that many or more', minimum: 0, maximum: 100}
    ThreadState:
      type: object
      description: A thread as one user sees it
      required: [following, unread, mentions]
      properties:
        following: {type: boolean}
        last_read: {$ref: '#/components/schemas/Id', description: The user's marker of the thread}
        mentions: {type: integer, description: Those of them that mention the user, minimum: 0, maximum: 100}
        unread: {type: integer, description: 'The number of unread replies, or only of mentions if the user does not follow the thread; 100 means that many or more', minimum: 0, maximum: 100}
    Time:
      type: string
      description: RFC 3339 in UTC with milliseconds
      format: date-time
      pattern: ^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$
    User:
      type: object
      description: An account
      required: [id, username, display_name, role, bot]
      properties:
        avatar: {$ref: '#/components/schemas/Avatar', description: 'The URL of a small image, relative to the server''s; it changes with the image'}
        bot: {type: boolean}
        display_name: {type: string, maxLength: 100}
        id: {$ref: '#/components/schemas/Id'}
        role: {$ref: '#/components/schemas/ServerRole', description: 'On the server, not in a room'}
        sub: {type: string, description: The app's own id of the user; only with --show-subjects}
        username: {$ref: '#/components/schemas/ShownName', description: 'With a suffix, ~xxxxx, if an earlier account of another node has the name'}
    WatchList:
      type: object
      description: What a client has on screen, by id. What the user may not see is ignored
      properties:
        details: {type: boolean, description: 'Adds linked messages and new names in large rooms, and the new names of users'}
        members: {type: array, description: 'Rooms, for the presence and profiles of their members; above 250 members, for the number online', items: {type: string}, maxItems: 8}
        rooms: {type: array, description: 'For their typing, and their totals each second', items: {type: string}, maxItems: 8}
        slow_counts: {type: boolean, description: 'A node with 1,000 sessions or more then sends the number online every three seconds at most'}
        users: {type: array, description: For their presence and profiles, items: {type: string}, maxItems: 200}
        watched_signals: {type: boolean, description: Signals then arrive only from the rooms in rooms}
# end generated
