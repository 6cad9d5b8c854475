// A small chat on Socket.IO and SQLite that knows nothing of klatch. Three people use it, and leave
// chat.db behind. seen.json has their tokens, and the history that this server gave them.
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { jwtVerify, SignJWT } from "jose";
import { Server } from "socket.io";
import { io } from "socket.io-client";

function sql(parts: TemplateStringsArray, ...values: unknown[]) {
  const query = String.raw(parts, ...values.map((v) => `'${String(v).replaceAll("'", "''")}'`));
  return JSON.parse(execFileSync("sqlite3", ["-json", "chat.db", `PRAGMA synchronous = OFF; ${query}`], { encoding: "utf8" }) || "[]");
}
sql`CREATE TABLE users (id INTEGER PRIMARY KEY, login TEXT, full_name TEXT);
  CREATE TABLE rooms (id INTEGER PRIMARY KEY, name TEXT, is_private BOOLEAN);
  CREATE TABLE room_users (room_id INTEGER, user_id INTEGER);
  CREATE TABLE messages (id INTEGER PRIMARY KEY, room_id INTEGER, user_id INTEGER, text TEXT, created_at DEFAULT CURRENT_TIMESTAMP, deleted_at)`;

const secret = new TextEncoder().encode(process.env.JWT_SECRET);
const http = createServer().listen(0, "127.0.0.1");
const server = new Server(http);
server.use(async (socket, next) => {
  socket.data.user = (await jwtVerify(socket.handshake.auth.token, secret)).payload.sub;
  next();
});
server.on("connection", (socket) => {
  const { user } = socket.data;
  socket.on("create", (name, isPrivate, others, done) => {
    const [{ id }] = sql`INSERT INTO rooms VALUES (NULL, ${name}, ${Number(isPrivate)}) RETURNING id`;
    for (const member of [user, ...others]) sql`INSERT INTO room_users VALUES (${id}, ${member})`;
    done(id);
  });
  socket.on("say", (room, text, done) => done(sql`INSERT INTO messages (room_id, user_id, text) VALUES (${room}, ${user}, ${text}) RETURNING id`[0].id));
  socket.on("unsay", (id, done) => done(sql`UPDATE messages SET deleted_at = CURRENT_TIMESTAMP WHERE id = ${id}`));
  socket.on("rooms", (done) => done(sql`SELECT id, name FROM rooms JOIN room_users ON room_id = id WHERE user_id = ${user}`));
  socket.on("load", (room, done) =>
    done(sql`SELECT login, text, strftime('%s', created_at) * 1000 AS at FROM messages m JOIN users u ON u.id = user_id
      WHERE room_id = ${room} AND deleted_at IS NULL ORDER BY m.id`));
});
await once(http, "listening");

async function signUp(login: string, name: string) {
  const [{ id }] = sql`INSERT INTO users VALUES (NULL, ${login}, ${name}) RETURNING id`;
  const token = await new SignJWT({ sub: id }).setProtectedHeader({ alg: "HS256" }).setIssuedAt().setExpirationTime("7d").sign(secret);
  return { id, login, name, token, socket: io(`http://127.0.0.1:${(http.address() as AddressInfo).port}`, { auth: { token }, forceNew: true }) };
}
const ada = await signUp("ada", "Ada King"), bob = await signUp("bob", 'Bob "B" Müller, Jr.'), eve = await signUp("eve", "伊芙");
const lobby = await ada.socket.emitWithAck("create", "The lobby", false, [bob.id, eve.id]);
const plans = await bob.socket.emitWithAck("create", "Secret plans", true, [ada.id]);
await ada.socket.emitWithAck("create", "Chess", false, []);
for (let i = 0; i < 55; i++) await [ada, bob, eve][i % 3].socket.emitWithAck("say", lobby, `line ${i}`);
for (const text of ['two\n\nlines, "quoted" 🎉', "NULL", "007", "C:\\new\\N", "@room @ada <b>*hi*</b> :smile:", "  indented", 'x"\n99,1,1,forged,1600000000']) {
  await bob.socket.emitWithAck("say", plans, text);
}
await ada.socket.emitWithAck("unsay", await ada.socket.emitWithAck("say", plans, "regretted"));

const seen = [];
for (const { socket, ...person } of [ada, bob, eve]) {
  const rooms = await socket.emitWithAck("rooms");
  for (const room of rooms) room.history = await socket.emitWithAck("load", room.id);
  seen.push({ ...person, rooms });
  socket.close();
}
writeFileSync("seen.json", JSON.stringify(seen));
await server.close();
