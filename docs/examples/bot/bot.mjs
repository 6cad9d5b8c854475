// A bot that answers "ping" with "pong", over klatch's WebSocket and without a package:
//   TOKEN=... node bot.mjs
const url = process.env.URL ?? "ws://127.0.0.1:8080/api/v1/ws";
const socket = new WebSocket(url, "klatch.v1.json");
const send = (frame) => socket.send(JSON.stringify(frame));
let me;

socket.onopen = () => send({ type: "hello", token: process.env.TOKEN });
socket.onmessage = ({ data }) => {
  const frame = JSON.parse(data);
  if (frame.type === "ready") me = frame.user.id;
  if (frame.type === "message" && frame.user !== me && frame.body === "ping") {
    send({ type: "post", room: frame.room, body: "pong", reply_to: frame.id });
  }
};
socket.onclose = ({ code, reason }) => {
  console.error("closed:", code, reason);
  process.exit(1);
};
