package io.spillway.appliance.configuration;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.appliance.configuration.NodeConfiguration.Profile;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.conscience.NodeFacts;
import io.spillway.cluster.conscience.Scoring.Score;
import io.spillway.cluster.link.NodeAddress;
import io.spillway.cluster.placement.StoragePolicy;

import static io.spillway.appliance.configuration.Key.Shape.FAMILY;
import static io.spillway.appliance.configuration.Key.Shape.LIST;
import static io.spillway.appliance.configuration.Key.Shape.SINGLE;

/** Every key that the appliance knows, with its default. The table in {@code docs/configuration.md} is made from it. */
final class Keys {
    static final Key<Path> DATA = new Key<>("data", SINGLE, ValueType.PATH, "spillway-data",
            "The data directory: identity, directory of objects, credentials. One node each.");
    static final Key<Path> VOLUMES = new Key<>("volumes", LIST, ValueType.PATH, "",
            "Folders that hold chunks, best one per disk. Without any, one volume inside the data directory.");
    static final Key<ContainerName> BUCKETS = new Key<>("buckets", LIST, new ValueType<>("name", ContainerName::new),
            "",
            "Buckets to create in the root key's account. Each is created once, at the first start that lists it.");
    static final Key<Profile> PROFILE = new Key<>("profile", SINGLE, ValueType.PROFILE, "auto",
            "How much memory the parts may take: small for a Java heap under 256MiB, normal, or auto by the heap.");
    static final Key<List<Path>> SLOTS = new Key<>("slots.NAME", FAMILY, ValueType.PATHS, "",
            "Which of the volumes have the name NAME, such as flash. Storage policies choose volumes by these names.");
    static final Key<StoragePolicy> STORAGE_POLICIES = new Key<>("storage-policies.NAME", FAMILY,
            ValueType.STORAGE_POLICY,
            "single: copies(1), double: copies(2)",
            "How objects of the storage policy NAME are kept: copies(N), each on another volume, and on another node if there are several."
                    + " \"copies(2) on flash or disk, at most 1 a rack\" takes volumes of the first slot that has room, in two racks.");
    static final Key<Optional<String>> DEFAULT_STORAGE_POLICY = new Key<>("storage-policy.default", SINGLE,
            ValueType.optional(ValueType.text("name", ".+", "write the name of one of the storage-policies")), "",
            "The storage policy of objects whose request and bucket name none. Without it, single, and double from three nodes on.");
    static final Key<DataSize> METACHUNK_SIZE = new Key<>("metachunk.size", SINGLE, ValueType.SIZE, "64MiB",
            "Objects are cut into slices of this size, a multiple of 64KiB up to 64MiB.");
    static final Key<DataSize> INLINE_MAX = new Key<>("store.inline-max", SINGLE, ValueType.SIZE, "8KiB",
            "Objects up to this size, of copies(1), are kept in their bucket's file, without a chunk file; 0B to 16KiB.");
    static final Key<Duration> IDLE_UPLOADS = new Key<>("store.idle-uploads", SINGLE, ValueType.DURATION, "7d",
            "A multipart upload that got no part for so long is aborted, and its parts go; at least 1d.");
    static final Key<Integer> KEPT_CHANGES = new Key<>("store.kept-changes", SINGLE,
            ValueType.number(1000, 1_000_000_000), "10000000",
            "How many changes are kept for webhooks that are behind, in all buckets; about 300 bytes each. The slowest webhook"
                    + " misses what is more.");
    static final Key<Duration> LONGEST_RETENTION = new Key<>("store.longest-retention", SINGLE, ValueType.DURATION,
            "36500d",
            "For how long a request can lock an object at most; at least 1d. Nobody can free the disk of what is locked in"
                    + " compliance mode before its date.");
    static final Key<Duration> VERIFY_EVERY = new Key<>("store.verify-every", SINGLE, ValueType.DURATION, "30d",
            "Within this time, each file with bytes of objects is read and compared with its checksums; at least 1d.");
    static final Key<Integer> ACCOUNT_BUCKETS = new Key<>("account.buckets", SINGLE,
            ValueType.number(1, 1_000_000), "1000",
            "How many buckets an account may have. \"spillway account quota\" sets this and the next three for one account.");
    static final Key<Integer> ACCOUNT_UPLOADS = new Key<>("account.uploads", SINGLE,
            ValueType.number(1, 1_000_000), "10000", "How many multipart uploads an account may have open.");
    static final Key<Optional<Integer>> ACCOUNT_OBJECTS = new Key<>("account.objects", SINGLE,
            ValueType.optional(ValueType.number(0, 999_999_999)), "",
            "How many objects an account may have; without it any number.");
    static final Key<Optional<DataSize>> ACCOUNT_BYTES = new Key<>("account.bytes", SINGLE,
            ValueType.optional(ValueType.SIZE), "",
            "How many bytes an account's objects may have; without it any number.");
    static final Key<Duration> READERS_GRACE = new Key<>("store.readers-grace", SINGLE, ValueType.DURATION, "1h",
            "Deprecated and ignored: chunk files are kept for exactly as long as a client reads them.");
    static final Key<Duration> RELEASE_GRACE = new Key<>("tier.release-grace", SINGLE, ValueType.DURATION, "1h",
            "How long local bytes stay after their copy in a target is committed, besides what a rule keeps.");
    static final Key<Duration> GARBAGE_GRACE = new Key<>("tier.garbage-grace", SINGLE, ValueType.DURATION, "7d",
            "How long deleted objects stay in a target at least, so that a restored backup still finds them.");
    static final Key<Duration> LONGEST_UPLOAD = new Key<>("tier.longest-upload", SINGLE, ValueType.DURATION, "1d",
            "The longest that an upload may take; what was seen absent twice, further apart than this, is absent.");
    static final Key<Duration> ERASE_WITHIN = new Key<>("tier.erase-within", SINGLE, ValueType.DURATION, "90d",
            "After this time a deleted object has left its target, also if others share its pack.");
    static final Key<Integer> PARALLEL_MOVES = new Key<>("tier.parallel-moves", SINGLE,
            ValueType.number(1, 256), "8",
            "How many objects or packs of them move from one place to another at a time, at most. "
                    + "A place is a target, or the local volumes.");
    static final Key<Optional<DataSize>> BESIDE_CLIENTS = new Key<>("tier.beside-clients", SINGLE,
            ValueType.optional(ValueType.SIZE), "",
            "How much of small objects moves in a second while clients use the appliance; without it, as much as keeps the clients' p99 within 1.5 times the quiet one."
                    + " Large ones are read eight times as fast."
                    + " Moves go at full speed when no client is there, or the disks are 90 % full."
                    + " With 0B, nothing begins to move until clients have been quiet for a second.");
    static final Key<Duration> TIER_INTERVAL = new Key<>("tier.interval", SINGLE, ValueType.DURATION, "30s",
            "How often releases and garbage that have become due are looked for.");
    static final Key<Duration> BACKUP_INTERVAL = new Key<>("tier.backup-interval", SINGLE, ValueType.DURATION, "1d",
            "How often all metadata that changed is backed up to each target.");
    static final Key<Duration> AUDIT_EVERY = new Key<>("tier.audit-every", SINGLE, ValueType.DURATION, "30d",
            "How often the proofs of objects in each target are renewed, as far as the next two allow. Between audits it is listed, with a quarter of the requests.");
    static final Key<Integer> AUDIT_REQUESTS = new Key<>("tier.audit-requests", SINGLE,
            ValueType.number(10, 1_000_000_000), "100000",
            "How many requests that may make in this time, for each target. A thousand objects take at least one.");
    static final Key<DataSize> AUDIT_BYTES = new Key<>("tier.audit-bytes", SINGLE, ValueType.SIZE, "10GiB",
            "How many bytes it may read from each target in this time.");
    static final Key<Optional<Path>> PRICES_CONTRACT = new Key<>("prices.contract", SINGLE, ValueType.FILE, "",
            "A price book with what your own contracts change; \"spillway prices check\" tells whether it is in order.");
    static final Key<Optional<String>> PRICES_DISKS = new Key<>("prices.disks", SINGLE,
            ValueType.optional(ValueType.text("amount", "[0-9]{1,6}([.][0-9]{1,6})?",
                    "write an amount of money, such as 20 or 12.50")),
            "", "What a TiB on the disks here costs you a month. Without it, bills do not say when a move pays.");
    static final Key<Path> IMPORT_FOLDERS = new Key<>(TransferConfiguration.IMPORT_FOLDERS, LIST, ValueType.PATH, "",
            "Folders from which operators may import through the API or the dashboard. A local command line may name any folder.");
    static final Key<Path> EXPORT_FOLDERS = new Key<>(TransferConfiguration.EXPORT_FOLDERS, LIST, ValueType.PATH, "",
            "Folders to which operators may export through the API or the dashboard.");
    static final Key<Optional<HostPort>> CLUSTER_ADDRESS = new Key<>("cluster.address", SINGLE,
            ValueType.optional(ValueType.HOST_PORT), "",
            "Where other nodes reach this one, if there are several; they use the next port too. Without it, the first address of this"
                    + " machine, with port 9322.");
    static final Key<NodeAddress> CLUSTER_PEERS = new Key<>("cluster.peers", LIST,
            new ValueType<>("host:port", NodeAddress::parse), "",
            "The cluster addresses of all nodes, in the same order on each. New nodes then form a cluster without invitations.");
    static final Key<Optional<Path>> CLUSTER_SECRET_FILE = new Key<>("cluster.secret-file", SINGLE, ValueType.FILE, "",
            "A file with the secret that admits peers: at least 32 random characters, the same on every node.");
    static final Key<String> CLUSTER_LOCATION = new Key<>("cluster.location", SINGLE,
            ValueType.text("site.room.rack", "(" + NodeFacts.NAME + "([.]" + NodeFacts.NAME + "){0,2})?",
                    "write up to three names with dots between them, the widest first, such as paris.room1.rack3"),
            "",
            "Where this node stands, such as paris.room1.rack3, for storage policies that say \"at most 1 a rack\".");
    static final Key<String> CLUSTER_TAGS = new Key<>("cluster.tags.NAME", FAMILY,
            ValueType.text("name", NodeFacts.NAME, "write a name of a-z 0-9 - _"), "",
            "What else is worth knowing of this node. The formulas of scores can ask for it as tags[\"NAME\"].");
    /** A formula for each score. */
    static final Map<Score, Key<String>> SCORES = Map.of(
            Score.VOLUME_WRITE, score("score.volume.write", Score.VOLUME_WRITE,
                    "How fit a volume is for new bytes, from 0 (takes none) to 100, in CEL. It may name free (percent), faults (in ten"
                            + " minutes), cpu (percent that is busy), slots, location and tags."),
            Score.VOLUME_READ, score("score.volume.read", Score.VOLUME_READ,
                    "The same for reading: of several copies, the best is read. A copy on the node itself comes first."),
            Score.NODE_WRITE, score("score.node.write", Score.NODE_WRITE,
                    "How fit a node is for new bytes. Its volumes are no better. It may name cpu, behind (entries of the directory's log"
                            + " that the node lacks), location and tags."),
            Score.NODE_READ, score("score.node.read", Score.NODE_READ,
                    "The same for reading. At 0, /health/ready says no, so that load balancers send nobody there."));
    static final Key<HostPort> S3_ADDRESS = new Key<>("s3.address", SINGLE, ValueType.HOST_PORT, "127.0.0.1:9320",
            "Where the S3 gateway listens; port 0 takes any that is free.");
    static final Key<Optional<String>> S3_DOMAIN = new Key<>("s3.domain", SINGLE, ValueType.DOMAIN, "",
            "Serves buckets as BUCKET.DOMAIN too; without it buckets are in the path only.");
    static final Key<String> S3_REGION = new Key<>("s3.region", SINGLE, ValueType.REGION, "us-east-1",
            "The region that clients sign for.");
    static final Key<Optional<Path>> S3_TLS_CERTIFICATE = new Key<>("s3.tls.certificate", SINGLE, ValueType.FILE, "",
            "PEM file with the S3 port's certificate and those that signed it; read again when it changes.");
    static final Key<Optional<Path>> S3_TLS_KEY = new Key<>("s3.tls.key", SINGLE, ValueType.FILE, "",
            "PEM file with the certificate's private key. Without both files the S3 port speaks plain HTTP.");
    static final Key<Boolean> S3_PRESIGNED_V2 = new Key<>("s3.presigned-v2", SINGLE, ValueType.YES_OR_NO, "yes",
            "Accepts addresses presigned by Signature Version 2, as the AWS CLI and boto3 make them by default.");
    static final Key<String> S3_STORAGE_CLASSES = new Key<>("s3.storage-classes.NAME", FAMILY,
            ValueType.text("target", "[a-z0-9-]+([+][a-z0-9-]+)?", "write the name of a target, or of a pair with a +"),
            "", "The target to which S3 lifecycle rules move objects of the storage class NAME, such as GLACIER."
                    + " Without it, the first target that has the class.");
    static final Key<HostPort> ADMIN_ADDRESS = new Key<>("admin.address", SINGLE, ValueType.HOST_PORT,
            "127.0.0.1:9321",
            "Where the administration API listens.");
    static final Key<Optional<Path>> ADMIN_TLS_CERTIFICATE = new Key<>("admin.tls.certificate", SINGLE, ValueType.FILE,
            "", "PEM file with the administration port's certificate; read again when it changes.");
    static final Key<Optional<Path>> ADMIN_TLS_KEY = new Key<>("admin.tls.key", SINGLE, ValueType.FILE, "",
            "PEM file with its private key. Without both files the administration port speaks plain HTTP.");
    static final Key<AdminConfiguration.Metrics> ADMIN_METRICS = new Key<>("admin.metrics", SINGLE,
            ValueType.oneOf(AdminConfiguration.Metrics.ALL), "open",
            "Who may read /metrics: open for everybody who reaches the port, or token for viewers only.");
    static final Key<LogConfiguration.Level> LOG_LEVEL = new Key<>("log.level", SINGLE,
            ValueType.oneOf(List.of(LogConfiguration.Level.values())), "info",
            "How severe a message must be to be written.");
    static final Key<LogConfiguration.Form> LOG_FORM = new Key<>("log.format", SINGLE,
            ValueType.oneOf(List.of(LogConfiguration.Form.values())), "text",
            "How lines look: text for people, json for programs.");
    static final Key<LogConfiguration.Destination> LOG_MESSAGES = new Key<>("log.messages", SINGLE,
            ValueType.oneOf(LogConfiguration.Destination.NOT_OFF), "stderr",
            "Where messages of the appliance go; file is spillway.log in log.folder.");
    static final Key<LogConfiguration.Destination> LOG_REQUESTS = new Key<>("log.requests", SINGLE,
            ValueType.oneOf(List.of(LogConfiguration.Destination.values())), "file",
            "Where the line of each S3 request goes; file is requests.log in log.folder.");
    static final Key<LogConfiguration.Destination> LOG_AUDIT = new Key<>("log.audit", SINGLE,
            ValueType.oneOf(LogConfiguration.Destination.NOT_OFF), "file",
            "Where the line of each administrative change goes; file is audit.log in log.folder.");
    static final Key<Optional<Path>> LOG_FOLDER = new Key<>("log.folder", SINGLE, ValueType.optional(ValueType.PATH),
            "", "The folder of the log files. Without it, the folder logs in the data directory.");
    static final Key<DataSize> LOG_MAX_SIZE = new Key<>("log.max-size", SINGLE, ValueType.SIZE, "64MiB",
            "How much the files of each log may take, older ones included. The oldest lines go first.");

    private static Key<String> score(String name, Score score, String meaning) {
        return new Key<>(name, SINGLE, ValueType.formula(score), score.usual(), meaning);
    }

    /** In the order of the table. */
    static final List<Key<?>> ALL = List.of(DATA, VOLUMES, BUCKETS, PROFILE, SLOTS, STORAGE_POLICIES,
            DEFAULT_STORAGE_POLICY,
            METACHUNK_SIZE, INLINE_MAX,
            IDLE_UPLOADS, KEPT_CHANGES, LONGEST_RETENTION, VERIFY_EVERY, ACCOUNT_BUCKETS, ACCOUNT_UPLOADS,
            ACCOUNT_OBJECTS,
            ACCOUNT_BYTES, READERS_GRACE, RELEASE_GRACE,
            GARBAGE_GRACE, LONGEST_UPLOAD, ERASE_WITHIN, PARALLEL_MOVES, BESIDE_CLIENTS, TIER_INTERVAL,
            BACKUP_INTERVAL, AUDIT_EVERY, AUDIT_REQUESTS, AUDIT_BYTES, PRICES_CONTRACT,
            PRICES_DISKS, IMPORT_FOLDERS, EXPORT_FOLDERS, CLUSTER_ADDRESS, CLUSTER_PEERS, CLUSTER_SECRET_FILE,
            CLUSTER_LOCATION, CLUSTER_TAGS,
            SCORES.get(Score.VOLUME_WRITE),
            SCORES.get(Score.VOLUME_READ), SCORES.get(Score.NODE_WRITE), SCORES.get(Score.NODE_READ), S3_ADDRESS,
            S3_DOMAIN, S3_REGION, S3_TLS_CERTIFICATE, S3_TLS_KEY, S3_PRESIGNED_V2, S3_STORAGE_CLASSES, ADMIN_ADDRESS,
            ADMIN_TLS_CERTIFICATE, ADMIN_TLS_KEY, ADMIN_METRICS, LOG_LEVEL, LOG_FORM, LOG_MESSAGES, LOG_REQUESTS,
            LOG_AUDIT, LOG_FOLDER, LOG_MAX_SIZE);

    private Keys() {}
}
