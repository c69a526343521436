// Azurite's blob service with one account, a fresh key and one container. azurite.sh starts it.
const { createHmac, randomBytes } = require("node:crypto");
const { mkdtempSync, rmSync } = require("node:fs");
const { tmpdir } = require("node:os");
const { join } = require("node:path");

const [port, container] = process.argv.splice(2);
const account = "spillway";
const key = randomBytes(64);
const folder = mkdtempSync(join(tmpdir(), "azurite-"));

process.on("exit", () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }));
process.on("SIGTERM", () => process.exit()).on("SIGINT", () => process.exit());
process.stdin.on("end", () => process.exit()).resume();

process.env.AZURITE_ACCOUNTS = `${account}:${key.toString("base64")}`;
// The SDK may be newer than Azurite. Azure keeps idle connections for minutes, and Azurite by default for 5 seconds.
process.argv.push("--blobHost", "127.0.0.1", "--blobPort", port, "--location", folder, "--silent", "--disableTelemetry",
    "--skipApiVersionCheck", "--blobKeepAliveTimeout", "120");

async function createContainer(endpoint) {
    const headers = { "x-ms-date": new Date().toUTCString(), "x-ms-version": "2025-01-05" };
    const signed = ["PUT", ...Array(11).fill(""), ...Object.entries(headers).map(header => header.join(":")),
        `/${account}/${account}/${container}`, "restype:container"].join("\n");
    headers.authorization = `SharedKey ${account}:${createHmac("sha256", key).update(signed).digest("base64")}`;
    const answer = await fetch(`${endpoint}/${container}?restype=container`, { method: "PUT", headers });
    if (!answer.ok) throw new Error(`container ${container} was refused: ${answer.statusText}`);
}

async function main() {
    const { BlobServerFactory } = require("azurite/dist/src/blob/BlobServerFactory");
    const server = await new BlobServerFactory().createServer();
    await server.start();
    const endpoint = `${server.getHttpServerAddress()}/${account}`;
    await createContainer(endpoint);
    console.log(`DefaultEndpointsProtocol=http;AccountName=${account};AccountKey=${key.toString("base64")};BlobEndpoint=${endpoint}`);
}

main().catch(error => {
    console.error(`azurite.sh: ${error.message}`);
    process.exit(1);
});
