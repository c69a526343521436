// An OpenID provider whose login form takes any name. The user NAME is in the group NAMEs.
import Provider from "oidc-provider";

const port = process.argv[2];
const client = (id) => ({
  client_id: id,
  client_secret: "client secret",
  // A native client may use any loopback port.
  application_type: "native",
  redirect_uris: ["http://127.0.0.1/login/oidc/callback"],
});

new Provider(`http://localhost:${port}`, {
  clients: [client("spillway"), client("another")],
  claims: { openid: ["sub"], profile: ["groups"], email: ["email"] },
  conformIdTokenClaims: false,
  pkce: { required: () => false },
  findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, groups: ["everyone", `${sub}s`] }) }),
}).listen(port, "127.0.0.1", () => console.log("provider starting"));
