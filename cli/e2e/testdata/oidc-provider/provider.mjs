// A certified OpenID Provider (npm oidc-provider) for tests, on loopback. It prints its issuer.
//
// The argument is JSON: {redirect, logout} are klatch's two addresses, and with inToken the claims are in
// the ID token, not only at the userinfo endpoint. The form accepts any subject without a password.
// The client klatch gets logout tokens with sid and sub; the client by-sub gets them with sub alone.
//
// PUT /test/claims/SUB sets the claims of a subject, or removes it with {"removed":true}. GET /test/logouts
// lists what became of its back-channel requests.

import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { json, text } from "node:stream/consumers";
import Provider from "oidc-provider";

console.info = () => {}; // its notices would precede the issuer

const { redirect, logout, inToken } = JSON.parse(process.argv[2]);
const server = createServer().listen(0, "127.0.0.1");
await once(server, "listening");
const issuer = `http://127.0.0.1:${server.address().port}`;

const claims = new Map();
const logouts = [];
const page = (body) => `<!doctype html><title>Provider</title>${body}`;
const client = (id, withSession) => ({
  client_id: id,
  client_secret: "secret",
  redirect_uris: [redirect],
  grant_types: ["authorization_code", "refresh_token"],
  backchannel_logout_uri: logout,
  backchannel_logout_session_required: withSession,
});

const provider = new Provider(issuer, {
  clients: [client("klatch", true), client("by-sub", false)],
  jwks: { keys: [generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ format: "jwk" })] },
  cookies: { keys: [issuer] },
  claims: { profile: ["name", "preferred_username"], email: ["email", "email_verified"], groups: ["groups", "realm_access"] },
  conformIdTokenClaims: !inToken,
  findAccount: (_, sub) => (claims.get(sub)?.removed ? undefined : { accountId: sub, claims: () => ({ preferred_username: sub, ...claims.get(sub), sub }) }),
  rotateRefreshToken: true,
  // Its default dispatcher refuses loopback, where the test's node receives logout tokens.
  fetch: (url, options) => fetch(url, String(url) === logout ? { ...options, dispatcher: undefined } : options),
  // Everybody consents to everything.
  async loadExistingGrant({ oidc }) {
    const grant = new oidc.provider.Grant({ clientId: oidc.client.clientId, accountId: oidc.session.accountId });
    grant.addOIDCScope("openid profile email groups offline_access");
    await grant.save();
    return grant;
  },
  // The default pages load fonts from the internet.
  renderError: (ctx, error) => void (ctx.body = page(JSON.stringify(error))),
  features: {
    devInteractions: { enabled: false },
    backchannelLogout: { enabled: true },
    rpInitiatedLogout: {
      logoutSource: (ctx, form) => void (ctx.body = page(`${form}<button form="op.logoutForm" name="logout" value="yes">Log out</button>`)),
      postLogoutSuccessSource: (ctx) => void (ctx.body = page("Logged out")),
    },
  },
});
provider.on("backchannel.success", () => logouts.push("ok"));
provider.on("backchannel.error", (_, error) => logouts.push(error.message));

const protocol = provider.callback();
server.on("request", async (request, response) => {
  if (request.url.startsWith("/test/claims/")) {
    claims.set(request.url.split("/").pop(), await json(request));
    response.end();
  } else if (request.url === "/test/logouts") {
    response.end(JSON.stringify(logouts));
  } else if (!request.url.startsWith("/interaction/")) {
    protocol(request, response);
  } else if (request.method === "GET") {
    response.setHeader("Content-Type", "text/html").end(page(`<form method="post"><input name="subject"><button>Continue</button></form>`));
  } else {
    const accountId = new URLSearchParams(await text(request)).get("subject");
    await provider.interactionFinished(request, response, { login: { accountId }, consent: {} });
  }
});
console.log(issuer);
