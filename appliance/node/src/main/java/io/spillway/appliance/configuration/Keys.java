package io.spillway.appliance.configuration;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.spillway.appliance.configuration.NodeConfiguration.Profile;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.conscience.NodeFacts;
import io.spillway.cluster.conscience.Scoring.Score;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.placement.StoragePolicy;

import static io.spillway.appliance.configuration.Key.Shape.FAMILY;
import static io.spillway.appliance.configuration.Key.Shape.LIST;
import static io.spillway.appliance.configuration.Key.Shape.SINGLE;

/**
 * Every key that the appliance knows, with its default. The table in {@code docs/reference/configuration.md} is made
 * from it.
 */
final class Keys {
    static final Key<Path> DATA = new Key<>("data", SINGLE, ValueType.PATH, "spillway-data",
            "The node's data directory: identity, metadata and credentials. Each node needs its own.");
    static final Key<Path> VOLUMES = new Key<>("volumes", LIST, ValueType.PATH, "",
            "Folders that hold chunks, ideally one per disk. Without any, one volume inside the data directory.");
    static final Key<ContainerName> BUCKETS = new Key<>("buckets", LIST,
            new ValueType<>("name", NamespaceName.DEFAULT::bucket),
            "",
            "Buckets to create in the root key's account. Each is created once, at the first start that lists it.");
    static final Key<Profile> PROFILE = new Key<>("profile", SINGLE, ValueType.PROFILE, "auto",
            "The memory profile: small for a Java heap under 256MiB, normal, or auto to choose by heap size.");
    static final Key<List<Path>> SLOTS = new Key<>("slots.NAME", FAMILY, ValueType.PATHS, "",
            "The volumes of the device class NAME, such as flash. Storage policies select volumes by these names.");
    static final Key<StoragePolicy> STORAGE_POLICIES = new Key<>("storage-policies.NAME", FAMILY,
            ValueType.STORAGE_POLICY,
            "single: copies(1), double: copies(2)",
            "The storage policy NAME: copies(N), each on a different volume and, in a cluster, a different node;"
                    + " or erasure(K+M), K data and M parity fragments on different volumes."
                    + " \"copies(2) on flash or disk, at most 1 a rack\" uses the first"
                    + " device class with free space, in two racks.");
    static final Key<Optional<String>> DEFAULT_STORAGE_POLICY = new Key<>("storage-policy.default", SINGLE,
            ValueType.optional(ValueType.textMatching("name", ".+", "write the name of one of the storage-policies")),
            "",
            "The storage policy of objects whose request and bucket name none. If unset: single, or double"
                    + " with three or more nodes.");
    static final Key<DataSize> METACHUNK_SIZE = new Key<>("metachunk.size", SINGLE, ValueType.SIZE, "64MiB",
            "Objects are cut into slices of this size, a multiple of 64KiB up to 64MiB.");
    static final Key<DataSize> INLINE_MAX = new Key<>("store.inline-max", SINGLE, ValueType.SIZE, "8KiB",
            "Objects up to this size are stored inline with the metadata, unless their"
                    + " storage policy needs more copies than the metadata has; 0B to 16KiB.");
    static final Key<Duration> IDLE_UPLOADS = new Key<>("store.idle-uploads", SINGLE, ValueType.DURATION, "7d",
            "A multipart upload that receives no part for this long is aborted, and its parts are deleted;"
                    + " at least 1d.");
    static final Key<Integer> KEPT_CHANGES = new Key<>("store.max-change-backlog", SINGLE,
            ValueType.numberInRange(1000, 1_000_000_000), "10000000",
            "The maximum backlog of webhooks, functions and site replication, in changes of about 300 bytes"
                    + " each. Beyond it,"
                    + " the slowest one loses its backlog.");
    static final Key<Integer> OPEN_BUCKETS = new Key<>("store.open-buckets", SINGLE,
            ValueType.numberInRange(0, 100_000), "0",
            "How many buckets' metadata files stay open: at least 8, or 0 for the profile's 64 or 256. Each takes"
                    + " up to 1 MiB"
                    + " outside the heap, and 7 file descriptors.");
    static final Key<Duration> LONGEST_RETENTION = new Key<>("store.max-retention", SINGLE, ValueType.DURATION,
            "36500d",
            "The longest object lock retention that a request can set; at least 1d. Space locked in"
                    + " compliance mode cannot be freed early.");
    static final Key<Duration> VERIFY_EVERY = new Key<>("store.verify-every", SINGLE, ValueType.DURATION, "30d",
            "The scrub interval: every chunk is read and verified against its checksums within this time;"
                    + " at least 1d.");
    static final Key<Integer> ACCOUNT_BUCKETS = new Key<>("account.buckets", SINGLE,
            ValueType.numberInRange(1, 1_000_000), "1000",
            "How many buckets an account may have. \"spillway account quota\" sets this and the next three for"
                    + " one account.");
    static final Key<Integer> ACCOUNT_UPLOADS = new Key<>("account.uploads", SINGLE,
            ValueType.numberInRange(1, 1_000_000), "10000", "How many multipart uploads an account may have open.");
    static final Key<Optional<Integer>> ACCOUNT_OBJECTS = new Key<>("account.objects", SINGLE,
            ValueType.optional(ValueType.numberInRange(0, 999_999_999)), "",
            "How many objects an account may have; unlimited if unset.");
    static final Key<Optional<DataSize>> ACCOUNT_BYTES = new Key<>("account.bytes", SINGLE,
            ValueType.optional(ValueType.SIZE), "",
            "How many bytes an account's objects may have; unlimited if unset.");
    static final Key<Duration> RELEASE_GRACE = new Key<>("tier.release-grace", SINGLE, ValueType.DURATION, "1h",
            "How long the local copy is kept after the copy in a target is committed, in addition to a"
                    + " rule's keep time.");
    static final Key<Duration> GARBAGE_GRACE = new Key<>("tier.garbage-grace", SINGLE, ValueType.DURATION, "7d",
            "How long deleted objects stay in a target at least, so that a restored backup still finds them.");
    static final Key<Duration> LONGEST_UPLOAD = new Key<>("tier.max-upload-time", SINGLE, ValueType.DURATION, "1d",
            "The maximum duration of an upload. An object counts as absent once two checks, further apart"
                    + " than this, do not find it.");
    static final Key<Duration> ERASE_WITHIN = new Key<>("tier.erase-within", SINGLE, ValueType.DURATION, "90d",
            "The deadline for erasing a deleted object from its target, even if it shares a pack.");
    static final Key<Integer> PARALLEL_MOVES = new Key<>("tier.parallel-moves", SINGLE,
            ValueType.numberInRange(1, 256), "64",
            "The maximum number of concurrent moves of objects or packs for each source and destination (a"
                    + " target or the local volumes). Spillway uses as many as fill the line.");
    static final Key<DataSize> CACHE_SIZE = new Key<>("tier.cache-size", SINGLE, ValueType.SIZE, "10GiB",
            "The maximum size of each node's disk cache for client reads from cloud targets. It never takes more"
                    + " than a tenth of the free space of the data directory's disk. 0B turns it off.");
    static final Key<Optional<DataSize>> BESIDE_CLIENTS = new Key<>("tier.busy-rate-limit", SINGLE,
            ValueType.optional(ValueType.SIZE), "",
            "The rate limit, per second, for moving small objects while clients are active. If unset, it"
                    + " adapts to keep client p99 latency within 1.5 times its baseline. Large objects are read eight"
                    + " times as fast. There is no limit while clients are idle or the disks are 90 % full. With 0B,"
                    + " moves start only after a second without client requests.");
    static final Key<Duration> TIER_INTERVAL = new Key<>("tier.interval", SINGLE, ValueType.DURATION, "30s",
            "How often to check for due releases and garbage.");
    static final Key<Duration> BACKUP_INTERVAL = new Key<>("tier.backup-interval", SINGLE, ValueType.DURATION, "1d",
            "How often all metadata that changed is backed up to each target.");
    static final Key<Duration> AUDIT_EVERY = new Key<>("tier.audit-every", SINGLE, ValueType.DURATION, "30d",
            "How often the objects in each target are verified, within the next two limits. Between audits,"
                    + " a quarter of the requests is used to list the target.");
    static final Key<Integer> AUDIT_REQUESTS = new Key<>("tier.audit-requests", SINGLE,
            ValueType.numberInRange(10, 1_000_000_000), "100000",
            "The request budget per target and audit interval. A thousand objects need at least one request.");
    static final Key<DataSize> AUDIT_BYTES = new Key<>("tier.audit-bytes", SINGLE, ValueType.SIZE, "10GiB",
            "The download budget per cloud target and audit interval. A folder has none.");
    static final Key<Duration> RECOVERY_TEST_EVERY = new Key<>("tier.recovery-test-every", SINGLE, ValueType.DURATION,
            "7d", "How often the appliance tests its recovery from each target; 0s leaves that to you.");
    static final Key<DataSize> RECOVERY_TEST_BYTES = new Key<>("tier.recovery-test-bytes", SINGLE, ValueType.SIZE,
            "1GiB", "The download budget of one recovery test, for backups and objects.");
    static final Key<DataSize> RECOVERY_TEST_SPACE = new Key<>("tier.recovery-test-space", SINGLE, ValueType.SIZE,
            "8GiB", "The scratch space of one recovery test in the data directory; at most half of what is free.");
    static final Key<Optional<Path>> PRICES_CONTRACT = new Key<>("prices.contract", SINGLE, ValueType.FILE, "",
            "A price book with your contract prices; validate it with \"spillway target prices check\".");
    static final Key<Duration> SITE_RPO = new Key<>("site.rpo", SINGLE, ValueType.DURATION, "5m",
            "The replication lag above which an alarm is raised; at least 10s.");
    static final Key<Optional<String>> PRICES_DISKS = new Key<>("prices.disks", SINGLE,
            ValueType.optional(ValueType.textMatching("amount", "[0-9]{1,6}([.][0-9]{1,6})?",
                    "write an amount of money, such as 20 or 12.50")),
            "", "Your local storage cost per TiB-month. If unset, cost estimates show no break-even point.");
    static final Key<Boolean> ENCRYPT_ALWAYS = new Key<>("encryption.always", SINGLE, ValueType.YES_OR_NO, "no",
            "Encrypts every new object, with SSE-S3 unless the request or its bucket chooses otherwise. Set it"
                    + " on all nodes.");
    static final Key<Boolean> ENCRYPT_EXISTING = new Key<>("encryption.existing", SINGLE, ValueType.YES_OR_NO, "no",
            "Runs a daily job that applies default encryption to existing local objects in unversioned buckets.");
    static final Key<Optional<String>> VAULT_ADDRESS = new Key<>("encryption.vault.address", SINGLE,
            ValueType.optional(
                    ValueType.textMatching("URL",
                            "https?://([A-Za-z0-9.-]+|\\[[0-9a-fA-F:]+])(:\\d{1,5})?/v1(/[\\w.-]+)+",
                            "write the URL of the transit engine, such as https://vault.example.com:8200/v1/transit")),
            "",
            "The URL of Vault's transit engine, such as https://vault.example.com:8200/v1/transit. SSE-KMS key IDs"
                    + " then name its keys.");
    static final Key<Optional<Path>> VAULT_TOKEN_FILE = new Key<>("encryption.vault.token-file", SINGLE, ValueType.FILE,
            "",
            "A file with the Vault token. It is read for each request, so the token can be replaced at any time.");
    static final Key<Optional<Path>> CA_FILE = new Key<>("network.ca-file", SINGLE, ValueType.FILE, "",
            "A PEM file with additional certificate authorities for all outgoing connections, such as the system's"
                    + " /etc/ssl/certs/ca-certificates.crt.");
    static final Key<Optional<Path>> VAULT_CA = new Key<>("encryption.vault.ca", SINGLE, ValueType.FILE, "",
            "A PEM file with additional certificate authorities for Vault.");
    static final Key<Optional<String>> VAULT_KEY = new Key<>("encryption.vault.key", SINGLE,
            ValueType.optional(ValueType.textMatching("name", "\\w[\\w.-]*", "write the name of a transit key")), "",
            "The Vault key for SSE-S3, and for SSE-KMS without a key ID. If unset, those use the built-in key store.");
    static final Key<Optional<String>> VAULT_MASTER_KEY = new Key<>("encryption.vault.master-key", SINGLE,
            VAULT_KEY.type(), "",
            "The Vault key that wraps master.key. An existing node applies a change with: spillway key master rotate.");
    static final Key<Boolean> SSE_C_OVER_HTTP = new Key<>("s3.sse-c-over-http", SINGLE, ValueType.YES_OR_NO, "no",
            "Accepts customer-provided keys (SSE-C) without TLS, for a proxy that ends it and is not in network.trusted-proxies.");
    static final Key<Path> IMPORT_FOLDERS = new Key<>(TransferConfiguration.IMPORT_FOLDERS, LIST, ValueType.PATH, "",
            "Folders from which operators may import through the API or the dashboard. A local command line may name"
                    + " any folder.");
    static final Key<Path> EXPORT_FOLDERS = new Key<>(TransferConfiguration.EXPORT_FOLDERS, LIST, ValueType.PATH, "",
            "Folders to which operators may export through the API or the dashboard.");
    static final Key<String> FUNCTION_HOSTS = new Key<>("functions.allowed-hosts", LIST, ValueType.HOST, "",
            "Hosts that functions of any account may call over HTTP. A name that resolves to a private address needs"
                    + " that address listed too.");
    static final Key<Optional<HostPort>> CLUSTER_ADDRESS = new Key<>("cluster.address", SINGLE,
            ValueType.optional(ValueType.HOST_PORT), "",
            "The address at which other nodes reach this node; they also use the next port. If unset: this"
                    + " machine's first address, port 9322.");
    static final Key<NodeAddress> CLUSTER_PEERS = new Key<>("cluster.peers", LIST,
            new ValueType<>("host:port", NodeAddress::parse), "",
            "The cluster addresses of all nodes, in the same order on each. New nodes then form a cluster without"
                    + " invitations.");
    static final Key<Optional<Path>> CLUSTER_SECRET_FILE = new Key<>("cluster.secret-file", SINGLE, ValueType.FILE, "",
            "A file with the secret that admits peers: at least 32 random characters, the same on every node.");
    static final Key<String> CLUSTER_LOCATION = new Key<>("cluster.location", SINGLE,
            ValueType.textMatching("site.room.rack", "(" + NodeFacts.NAME_PATTERN + "([.]" + NodeFacts.NAME_PATTERN
                    + "){0,2})?",
                    "write up to three names with dots between them, the widest first, such as paris.room1.rack3"),
            "",
            "This node's failure domain, such as paris.room1.rack3, for storage policies that say \"at most"
                    + " 1 a rack\".");
    static final Key<String> CLUSTER_ROLE = new Key<>("cluster.role", SINGLE,
            ValueType.textMatching("auto or storage", "auto|storage", "write auto or storage"), "auto",
            "With storage, this node holds chunks and serves clients, but is a member of no metadata group.");
    static final Key<Duration> REPLACE_AFTER = new Key<>("cluster.replace-after", SINGLE, ValueType.DURATION, "10m",
            "How long a member of a metadata group may be missing before another node replaces it; at least 10s. The"
                    + " leader's value applies.");
    static final Key<String> CLUSTER_TAGS = new Key<>("cluster.tags.NAME", FAMILY,
            ValueType.textMatching("name", NodeFacts.NAME_PATTERN, "write a name of a-z 0-9 - _"), "",
            "A label for this node, available to score formulas as tags[\"NAME\"].");
    /** A formula for each score. */
    static final Map<Score, Key<String>> SCORES = Map.of(
            Score.VOLUME_WRITE, scoreFormulaKey("score.volume.write", Score.VOLUME_WRITE,
                    "A volume's write score, from 0 (no new data) to 100, in CEL. Variables: free (percent),"
                            + " faults (in ten minutes), cpu (percent busy), slots, location and tags."),
            Score.VOLUME_READ, scoreFormulaKey("score.volume.read", Score.VOLUME_READ,
                    "A volume's read score. Reads prefer a local replica, then the one with the best score."),
            Score.NODE_WRITE, scoreFormulaKey("score.node.write", Score.NODE_WRITE,
                    "A node's write score, which also caps the scores of its volumes. Variables: cpu, behind"
                            + " (Raft log entries that the node lacks), location and tags."),
            Score.NODE_READ, scoreFormulaKey("score.node.read", Score.NODE_READ,
                    "A node's read score. At 0, /health/ready fails, so that load balancers avoid the node."));
    static final Key<HostPort> S3_ADDRESS = new Key<>("s3.address", SINGLE, ValueType.HOST_PORT, "127.0.0.1:9320",
            "Where the S3 gateway listens; port 0 picks a free port.");
    static final Key<Optional<String>> S3_DOMAIN = new Key<>("s3.domain", SINGLE, ValueType.DOMAIN, "",
            "Enables virtual-hosted addressing as BUCKET.DOMAIN. If unset, only path-style requests work.");
    static final Key<String> S3_REGION = new Key<>("s3.region", SINGLE, ValueType.REGION, "us-east-1",
            "The region that clients sign for.");
    static final Key<Optional<Path>> S3_TLS_CERTIFICATE = new Key<>("s3.tls.certificate", SINGLE, ValueType.FILE, "",
            "PEM file with the S3 port's TLS certificate chain; reloaded when it changes.");
    static final Key<Optional<Path>> S3_TLS_KEY = new Key<>("s3.tls.key", SINGLE, ValueType.FILE, "",
            "PEM file with the certificate's private key. Without both files the S3 port speaks plain HTTP.");
    static final Key<String> S3_OBJECT_OWNERSHIP = new Key<>("s3.object-ownership", SINGLE,
            ValueType.textMatching("name", "BucketOwnerEnforced|BucketOwnerPreferred|ObjectWriter",
                    "write BucketOwnerEnforced, BucketOwnerPreferred or ObjectWriter"),
            "BucketOwnerEnforced",
            "What new buckets get. By default, ACLs are off and public access is blocked. With ObjectWriter or"
                    + " BucketOwnerPreferred, ACLs are on and nothing is blocked.");
    static final Key<Boolean> S3_PRESIGNED_V2 = new Key<>("s3.presigned-v2", SINGLE, ValueType.YES_OR_NO, "yes",
            "Accepts presigned URLs with Signature Version 2, as the AWS CLI and boto3 make them by default.");
    static final Key<Optional<Integer>> S3_MAX_REQUESTS = new Key<>("s3.max-requests", SINGLE,
            ValueType.optional(ValueType.numberInRange(1, 16_384)), "",
            "Concurrent S3 requests per node; more wait, then get SlowDown. If unset, one per 5MiB of heap, from 64"
                    + " to 1024; 32 in the small profile.");
    static final Key<Optional<Integer>> S3_MAX_CONNECTIONS = new Key<>("s3.max-connections", SINGLE,
            ValueType.optional(ValueType.numberInRange(1, 1_000_000)), "",
            "Open S3 connections per node. If unset, 16 times s3.max-requests; 8 times in the small profile.");
    static final Key<String> S3_STORAGE_CLASSES = new Key<>("s3.storage-classes.NAME", FAMILY,
            ValueType.textMatching("target", "[a-z0-9-]+([+][a-z0-9-]+)?",
                    "write the name of a target, or of a pair with a +"),
            "", "The target to which S3 lifecycle rules move objects of the storage class NAME, such as GLACIER."
                    + " Without it, the first target that has the class.");
    static final Key<HostPort> ADMIN_ADDRESS = new Key<>("admin.address", SINGLE, ValueType.HOST_PORT,
            "127.0.0.1:9321",
            "Where the admin API and the dashboard listen.");
    static final Key<Optional<Boolean>> ADMIN_TLS_ENABLED = new Key<>("admin.tls.enabled", SINGLE,
            ValueType.optional(ValueType.YES_OR_NO), "",
            "Whether the admin port requires TLS; say no behind a proxy that provides it. If unset, yes unless the port"
                    + " is on loopback and has no certificate.");
    static final Key<Optional<Path>> ADMIN_TLS_CERTIFICATE = new Key<>("admin.tls.certificate", SINGLE, ValueType.FILE,
            "", "PEM file with the admin port's TLS certificate; reloaded when it changes.");
    static final Key<Optional<Path>> ADMIN_TLS_KEY = new Key<>("admin.tls.key", SINGLE, ValueType.FILE, "",
            "PEM file with its private key. Without both files, TLS uses a generated certificate.");
    static final Key<Optional<AdminConfiguration.Metrics>> ADMIN_METRICS = new Key<>("admin.metrics", SINGLE,
            ValueType.optional(ValueType.oneOf(AdminConfiguration.Metrics.ALL)), "",
            "Access to /metrics: open needs no authentication; token needs at least the viewer role. If unset, token,"
                    + " except on loopback without admin.url or network.trusted-proxies.");
    static final Key<LogConfiguration.Level> LOG_LEVEL = new Key<>("log.level", SINGLE,
            ValueType.oneOf(List.of(LogConfiguration.Level.values())), "info",
            "The minimum severity of logged messages.");
    static final Key<LogConfiguration.Format> LOG_FORM = new Key<>("log.format", SINGLE,
            ValueType.oneOf(List.of(LogConfiguration.Format.values())), "text",
            "The log format: text or json.");
    static final Key<LogConfiguration.Destination> LOG_MESSAGES = new Key<>("log.messages", SINGLE,
            ValueType.oneOf(LogConfiguration.Destination.NOT_OFF), "stderr",
            "Where the application log goes; file is spillway.log in log.folder.");
    static final Key<LogConfiguration.Destination> LOG_REQUESTS = new Key<>("log.requests", SINGLE,
            ValueType.oneOf(List.of(LogConfiguration.Destination.values())), "file",
            "Where the S3 request log goes; file is requests.log in log.folder.");
    static final Key<LogConfiguration.Destination> LOG_AUDIT = new Key<>("log.audit", SINGLE,
            ValueType.oneOf(LogConfiguration.Destination.NOT_OFF), "file",
            "Where the audit log of admin changes goes; file is audit.log in log.folder.");
    static final Key<Optional<Path>> LOG_FOLDER = new Key<>("log.folder", SINGLE, ValueType.optional(ValueType.PATH),
            "", "The folder of the log files. Without it, the folder logs in the data directory.");
    static final Key<DataSize> LOG_MAX_SIZE = new Key<>("log.max-size", SINGLE, ValueType.SIZE, "64MiB",
            "The size limit of each log, including rotated files. The oldest lines are deleted first.");

    private static Key<String> scoreFormulaKey(String name, Score score, String meaning) {
        return new Key<>(name, SINGLE, ValueType.formula(score), score.defaultFormula(), meaning);
    }

    private static final List<Key<?>> GENERAL = List.of(DATA, VOLUMES, BUCKETS, PROFILE, SLOTS, STORAGE_POLICIES,
            DEFAULT_STORAGE_POLICY,
            ENCRYPT_ALWAYS, ENCRYPT_EXISTING, VAULT_ADDRESS, VAULT_TOKEN_FILE, VAULT_CA, VAULT_KEY, VAULT_MASTER_KEY,
            SSE_C_OVER_HTTP, CA_FILE,
            METACHUNK_SIZE, INLINE_MAX,
            IDLE_UPLOADS, KEPT_CHANGES, OPEN_BUCKETS, LONGEST_RETENTION, VERIFY_EVERY, ACCOUNT_BUCKETS, ACCOUNT_UPLOADS,
            ACCOUNT_OBJECTS,
            ACCOUNT_BYTES, RELEASE_GRACE,
            GARBAGE_GRACE, LONGEST_UPLOAD, ERASE_WITHIN, PARALLEL_MOVES, CACHE_SIZE, BESIDE_CLIENTS, TIER_INTERVAL,
            BACKUP_INTERVAL, AUDIT_EVERY, AUDIT_REQUESTS, AUDIT_BYTES, RECOVERY_TEST_EVERY, RECOVERY_TEST_BYTES,
            RECOVERY_TEST_SPACE, PRICES_CONTRACT,
            PRICES_DISKS, SITE_RPO, IMPORT_FOLDERS, EXPORT_FOLDERS, FUNCTION_HOSTS, CLUSTER_ADDRESS, CLUSTER_PEERS,
            CLUSTER_SECRET_FILE,
            CLUSTER_LOCATION, CLUSTER_ROLE, REPLACE_AFTER, CLUSTER_TAGS,
            SCORES.get(Score.VOLUME_WRITE),
            SCORES.get(Score.VOLUME_READ), SCORES.get(Score.NODE_WRITE), SCORES.get(Score.NODE_READ), S3_ADDRESS,
            S3_DOMAIN, S3_REGION, S3_OBJECT_OWNERSHIP, S3_TLS_CERTIFICATE, S3_TLS_KEY, S3_PRESIGNED_V2, S3_MAX_REQUESTS,
            S3_MAX_CONNECTIONS,
            S3_STORAGE_CLASSES, ADMIN_ADDRESS,
            ADMIN_TLS_ENABLED, ADMIN_TLS_CERTIFICATE, ADMIN_TLS_KEY, ADMIN_METRICS, LOG_LEVEL, LOG_FORM, LOG_MESSAGES,
            LOG_REQUESTS,
            LOG_AUDIT, LOG_FOLDER, LOG_MAX_SIZE);

    /** Lists all configuration keys in the order of the reference table. */
    static final List<Key<?>> ALL = Stream
            .of(GENERAL, SsoKeys.ALL, SwiftConfiguration.KEYS, SelfServiceConfiguration.KEYS, ProxyConfiguration.KEYS)
            .flatMap(List::stream)
            .toList();

    private Keys() {}
}
