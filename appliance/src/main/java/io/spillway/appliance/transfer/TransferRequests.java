package io.spillway.appliance.transfer;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AllowedFoldersAnswer;
import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import io.spillway.keys.MasterKey;
import io.spillway.line.pace.Throttle;
import io.spillway.line.pace.Ticker;
import io.spillway.policy.DurationText;
import io.spillway.share.RecordedShares;
import io.spillway.share.free.FreeJobs;
import io.spillway.share.smb.SmbShares;
import io.spillway.transfer.Excludes;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferException.Refused;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.TransferRequest.Option;
import io.spillway.transfer.TransferRequest.Route;
import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.job.OffloadedShares;
import io.spillway.transfer.job.TransferJob;
import io.spillway.transfer.job.TransferJobs;
import io.spillway.transfer.job.Transfers;
import io.spillway.transfer.s3.S3Source;
import org.jspecify.annotations.Nullable;

/** Checks what the API is asked to import or export, and creates the job. */
public final class TransferRequests {
    private static final String S3 = "s3://";
    /** A job is stored whole at each checkpoint, so all that it holds is bounded. */
    private static final int MAX_EXCLUDES = 100;
    private static final int MAX_TEXT = 4096;
    private static final int MAX_PEM = 32 << 10;
    private static final long MIN_RATE = 1000;

    private final TransferJobs jobs;
    private final FreeJobs freeJobs;
    private final Transfers transfers;
    private final RegistryDirectory directory;
    private final Path masterKey;

    /**
     * An import from {@code source}, an absolute folder or {@code s3://BUCKET[/PREFIX]}, into {@code bucket} under
     * {@code prefix}. A bucket that does not exist is created for {@code account}. {@code rate} is in bytes a second.
     * An S3 source takes {@code credentials} by the names of AWS's credentials file unless it is public, and may take
     * {@code endpoint}, {@code region} and {@code sourceCa} (PEM). Only a local command line can make a {@code grant}.
     * {@code opaqueEtags} accepts ETags that are not MD5s. {@code retainFromMtime} counts the bucket's default
     * retention from each object's own date.
     */
    @Serdeable
    public record WantedImport(@Nullable String source, @Nullable String bucket, @Nullable String prefix,
            @Nullable String account, @Nullable Long rate, @Nullable List<String> exclude, @Nullable Boolean overwrite,
            @Nullable Boolean checksum, @Nullable Boolean allFolders, @Nullable String endpoint,
            @Nullable String region, @Nullable String sourceCa, @Nullable Map<String, String> credentials,
            @Nullable String grant, @Nullable Boolean opaqueEtags, @Nullable Boolean retainFromMtime) {
        @Override
        public String toString() {
            return "an import from " + source;
        }
    }

    /**
     * An export of the current objects of {@code bucket} under {@code prefix} to an absolute {@code folder}. With a time in {@code asOf},
     * it writes the objects of that moment from the bucket's history. {@code keepFolderMode}
     * leaves that folder as it is, even if it admits more users than the source's folders did. {@code created} says
     * that the caller has just made it. The other fields are as for an import.
     */
    @Serdeable
    public record WantedExport(@Nullable String bucket, @Nullable String prefix, @Nullable String folder,
            @Nullable Long rate, @Nullable List<String> exclude, @Nullable Boolean overwrite,
            @Nullable Boolean checksum,
            @Nullable String grant, @Nullable String asOf, @Nullable Boolean keepFolderMode,
            @Nullable Boolean created) {}

    /**
     * An offload of the files in the folder {@code source} that the policy of {@code bucket} would tier. {@code every}
     * is an interval such as {@code 1d}, at which it repeats once it has started. The source may be an address
     * {@code smb://SERVER/SHARE/FOLDER}, whose {@code credentials} are {@code username}, {@code password} and
     * {@code domain}. They are stored, so later requests may leave them out. The other fields are as for an
     * import.
     */
    @Serdeable
    public record WantedOffload(@Nullable String source, @Nullable String bucket, @Nullable String prefix,
            @Nullable String account, @Nullable Long rate, @Nullable List<String> exclude, @Nullable Boolean overwrite,
            @Nullable Boolean checksum, @Nullable Boolean includeSnapshots, @Nullable String every,
            @Nullable String grant, @Nullable Map<String, String> credentials) {
        @Override
        public String toString() {
            return "an offload to " + bucket;
        }
    }

    /**
     * Puts the files of {@code bucket} under {@code prefix} back into the share whose root is {@code folder}.
     * {@code path} selects a file or folder relative to that root. A folder that is not the recorded
     * share needs {@code elsewhere}. With {@code all}, missing files that were offloaded but not freed return too. The other fields are as for an offload.
     */
    @Serdeable
    public record WantedPutBack(@Nullable String bucket, @Nullable String prefix, @Nullable String folder,
            @Nullable String path, @Nullable Long rate, @Nullable List<String> exclude, @Nullable String grant,
            @Nullable Boolean elsewhere, @Nullable Boolean all, @Nullable Map<String, String> credentials) {
        @Override
        public String toString() {
            return "a put-back from " + bucket;
        }
    }

    public TransferRequests(TransferJobs jobs, FreeJobs freeJobs, Transfers transfers, RegistryDirectory directory,
            Path masterKey) {
        this.jobs = jobs;
        this.freeJobs = freeJobs;
        this.transfers = transfers;
        this.directory = directory;
        this.masterKey = masterKey;
    }

    public AllowedFoldersAnswer folders() {
        return new AllowedFoldersAnswer(transfers.sources().roots().get().stream().map(FileNames::text).toList(),
                transfers.destinations().roots().get().stream().map(FileNames::text).toList(),
                freeJobs.access().writable().roots().get().stream().map(FileNames::text).toList());
    }

    public TransferJobs jobs() {
        return jobs;
    }

    public TransferJob plan(NamespaceName namespace, WantedImport wanted)
            throws Refused, JobRefusedException, ObjectStoreException {
        String source = requireField("source", wanted.source());
        ContainerName bucket = parseBucket(namespace, wanted.bucket());
        Map<String, String> credentials = validateCredentials(wanted.credentials());
        Set<Option> options = options(wanted.overwrite(), wanted.checksum());
        if (isSet(wanted.allFolders())) {
            options.add(Option.ALL_FOLDERS);
        }
        if (isSet(wanted.opaqueEtags())) {
            options.add(Option.OPAQUE_ETAGS);
        }
        if (isSet(wanted.retainFromMtime())) {
            options.add(Option.RETAIN_FROM_MTIME);
        }
        Route route;
        if (source.startsWith(S3)) {
            if (isSet(wanted.allFolders())) {
                throw new Refused("--all-folders is for folders; leave it out for an S3 source");
            }
            if (wanted.credentials() == null || wanted.credentials().isEmpty()) {
                credentials = S3Source.ANONYMOUS;
            }
            route = s3(source.substring(S3.length()), wanted);
            new S3Source((Route.FromS3) route, credentials, new Throttle(Ticker.SYSTEM)).close();
        } else {
            if (wanted.endpoint() != null || wanted.region() != null || wanted.sourceCa() != null
                    || !credentials.isEmpty() || isSet(wanted.opaqueEtags())) {
                throw new Refused(
                        "--endpoint, --region, --opaque-etags, --source-ca and --credentials need a source that"
                                + " begins with "
                                + S3);
            }
            route = new Route.FromFolder(transfers.sources().admit(source, verifyFolderGrant(wanted.grant(), source)));
        }
        return jobs.plan(
                new TransferRequest(route, resolveAccount(bucket, wanted.account()), bucket,
                        validatePrefix(wanted.prefix()),
                        validateExcludes(wanted.exclude()), options),
                credentials, validateRate(wanted.rate()));
    }

    /** @param moment the parsed {@code asOf} */
    public TransferJob plan(NamespaceName namespace, WantedExport wanted, Optional<Instant> moment)
            throws Refused, JobRefusedException, ObjectStoreException {
        ContainerName bucket = parseBucket(namespace, wanted.bucket());
        AccountName account = directory.findContainer(bucket)
                .orElseThrow(() -> new ObjectStoreException.NoSuchContainer(bucket)).account();
        String folder = requireField("folder", wanted.folder());
        String prefix = validatePrefix(wanted.prefix());
        List<String> excludes = validateExcludes(wanted.exclude());
        long rate = validateRate(wanted.rate());
        OptionalLong granted = verifyFolderGrant(wanted.grant(), folder);
        if (moment.isPresent()) {
            directory.levels().require(FormatFeature.READS_AS_OF, "--as-of");
            var _ = transfers.reads().asOf(bucket, moment.get()).requireCovered();
        }
        Set<Option> options = options(wanted.overwrite(), wanted.checksum());
        if (isSet(wanted.keepFolderMode())) {
            directory.levels().require(FormatFeature.EXPORT_FOLDER_OPTIONS, "--keep-folder-mode");
            options.add(Option.KEEP_FOLDER_MODE);
        }
        boolean created = (granted.isEmpty() && transfers.destinations().create(folder)) || isSet(wanted.created());
        if (created && directory.levels().has(FormatFeature.EXPORT_FOLDER_OPTIONS)) {
            options.add(Option.NEW_FOLDER);
        }
        return jobs.plan(
                new TransferRequest(new Route.ToFolder(transfers.destinations().admit(folder, granted)), account,
                        bucket, prefix, excludes, options).withMoment(moment),
                Map.of(), rate);
    }

    public TransferJob plan(NamespaceName namespace, WantedOffload wanted)
            throws Refused, JobRefusedException, ObjectStoreException {
        String source = requireField("source", wanted.source());
        ContainerName bucket = parseBucket(namespace, wanted.bucket());
        Set<Option> options = options(wanted.overwrite(), wanted.checksum());
        if (isSet(wanted.includeSnapshots())) {
            options.add(Option.SNAPSHOTS);
        }
        Optional<Duration> every = Optional.ofNullable(wanted.every()).flatMap(DurationText::parse)
                .filter(interval -> interval.compareTo(OffloadedShares.CHECK_INTERVAL) >= 0
                        && interval.toDays() <= 366);
        if (wanted.every() != null && every.isEmpty()) {
            throw new Refused("--every takes an interval from 1m to 1y, such as 12h or 7d");
        }
        Route route = new Route.FromFolder(SmbShares.isNamed(source, wanted.credentials())
                ? freeJobs.access().smb().admit(namespace, source, wanted.credentials())
                : transfers.sources().admit(source, verifyFolderGrant(wanted.grant(), source)));
        try {
            return jobs.shares().plan(new TransferRequest(route, resolveAccount(bucket, wanted.account()), bucket,
                    validatePrefix(wanted.prefix()), validateExcludes(wanted.exclude()), options), every,
                    validateRate(wanted.rate()));
        } catch (TransferException e) {
            throw new Refused(String.valueOf(e.getMessage()));
        }
    }

    public TransferJob plan(NamespaceName namespace, WantedPutBack wanted)
            throws Refused, JobRefusedException, ObjectStoreException {
        return plan(namespace, wanted, Set.of());
    }

    /** Plans the put-back of one freed file, or of those of one folder, for a user who has the folder's link. */
    public TransferJob planForLink(ContainerName bucket, String prefix, String share, String path)
            throws Refused, JobRefusedException, ObjectStoreException {
        return plan(bucket.namespace(),
                new WantedPutBack(bucket.localName(), prefix, share, path, null, null, null, null, null, null),
                Set.of(Option.ONE_FOLDER));
    }

    private TransferJob plan(NamespaceName namespace, WantedPutBack wanted, Set<Option> given)
            throws Refused, JobRefusedException, ObjectStoreException {
        ContainerName bucket = parseBucket(namespace, wanted.bucket());
        AccountName account = directory.findContainer(bucket)
                .orElseThrow(() -> new ObjectStoreException.NoSuchContainer(bucket)).account();
        String folder = requireField("folder", wanted.folder());
        var route = new Route.ToFolder(
                SmbShares.isNamed(folder, wanted.credentials())
                        ? freeJobs.access().smb().admit(namespace, folder, wanted.credentials())
                        : freeJobs.access().putBackDestinations().admit(folder,
                                verifyFolderGrant(wanted.grant(), folder)));
        String path = normalizePath(Objects.requireNonNullElse(wanted.path(), ""));
        boolean hasLedger = directory.levels().has(FormatFeature.SHARE_LEDGER);
        Set<Option> options = EnumSet.of(Option.ELSEWHERE, Option.ALL_FILES);
        options.removeIf(
                option -> !hasLedger || !isSet(option == Option.ELSEWHERE ? wanted.elsewhere() : wanted.all()));
        options.addAll(given);
        // The ledger says where each freed file came from, but knows nothing of other files.
        if (!isSet(wanted.elsewhere()) && (!hasLedger || isSet(wanted.all()))) {
            RecordedShares.of(bucket, jobs, freeJobs).requireShare(route.folder().path(),
                    validatePrefix(wanted.prefix()));
        }
        try {
            jobs.shares().requireMounted(route.folder().path() + "/" + path,
                    new Excludes(validateExcludes(wanted.exclude())));
        } catch (TransferException e) {
            throw new Refused(String.valueOf(e.getMessage()));
        }
        return jobs.plan(
                new TransferRequest(route, account, bucket, validatePrefix(wanted.prefix()),
                        validateExcludes(wanted.exclude()), options, Optional.empty(), Optional.of(path), Set.of(),
                        Optional.empty()),
                Map.of(), validateRate(wanted.rate()));
    }

    private static String normalizePath(String path) throws Refused {
        List<String> segments = Stream.of(path.split("/", -1))
                .filter(segment -> !segment.isEmpty() && !segment.equals(".")).toList();
        if (path.startsWith("/") || segments.contains("..") || path.length() > MAX_TEXT) {
            throw new Refused(
                    "the path must be relative to the root of the share, without \"..\", such as projects/2019");
        }
        return String.join("/", segments);
    }

    /** Validates a rate limit and returns it in bytes per second; 0 means unlimited. */
    public static long validateRate(@Nullable Long rate) throws Refused {
        if (rate != null && rate != 0 && rate < MIN_RATE) {
            throw new Refused(
                    "a rate of " + rate + " bytes a second is too low; write at least 1KB, or 0 for no limit");
        }
        return rate == null ? 0 : rate;
    }

    public OptionalLong verifyFolderGrant(@Nullable String grant, String folder) {
        try {
            return grant == null
                    ? OptionalLong.empty()
                    : FolderGrant.verify(new MasterSeal(MasterKey.forReadAccessCheck(masterKey, new SecureRandom())),
                            grant,
                            folder, transfers.clock().instant());
        } catch (IOException _) {
            // The configured folders decide, as for a caller without a grant.
            return OptionalLong.empty();
        }
    }

    private static Route s3(String path, WantedImport wanted) throws Refused {
        String[] parts = path.split("/", 2);
        if (!parts[0].matches("[A-Za-z0-9._:-]{1,255}")) {
            throw new Refused(S3 + path + " names no bucket; write s3://BUCKET or s3://BUCKET/PREFIX");
        }
        String region = Objects.requireNonNullElse(wanted.region(), "us-east-1");
        if (!region.matches("[A-Za-z0-9-]{1,63}")) {
            throw new Refused("--region " + region + " is not the name of a region, such as us-east-1");
        }
        Optional<String> authorities = Optional.ofNullable(wanted.sourceCa());
        if (authorities.filter(pem -> pem.length() > MAX_PEM).isPresent()) {
            throw new Refused("--source-ca has more than 32 KiB; name a file with only the CA of the source");
        }
        String endpoint = wanted.endpoint();
        return new Route.FromS3(parts[0], parts.length > 1 ? parts[1] : "",
                endpoint == null ? Optional.empty() : Optional.of(parseEndpoint(endpoint)), region, authorities);
    }

    /** The text is not repeated, since it may hold a password. */
    private static URI parseEndpoint(String text) throws Refused {
        Refused refusal = new Refused(
                "--endpoint is not a URL like https://minio.example.com:9000, without user or query");
        try {
            URI uri = new URI(text);
            if (text.length() > MAX_TEXT || uri.getHost() == null || uri.getUserInfo() != null || uri.getQuery() != null
                    || !("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))) {
                throw refusal;
            }
            return uri;
        } catch (URISyntaxException _) {
            throw refusal;
        }
    }

    private static Map<String, String> validateCredentials(@Nullable Map<String, String> given) throws Refused {
        Map<String, String> known = new TreeMap<>();
        for (String name : List.of(S3Source.ACCESS_KEY, S3Source.SECRET_KEY, S3Source.SESSION_TOKEN)) {
            String value = given == null ? null : given.get(name);
            if (value != null) {
                if (!value.matches("[ -~]{0,16384}")) {
                    throw new Refused(name + " is not printable ASCII, or far too long");
                }
                known.put(name, value);
            }
        }
        return known;
    }

    private AccountName resolveAccount(ContainerName bucket, @Nullable String wanted) throws Refused {
        Optional<AccountName> owner = directory.findContainer(bucket).map(ContainerEntry::account);
        if (wanted == null) {
            return owner.orElse(bucket.namespace().account(AccountName.DEFAULT.value()));
        }
        List<String> names = List.of(wanted, bucket.namespace().prefix() + wanted);
        if (owner.filter(account -> !names.contains(account.value())).isPresent()) {
            throw new Refused("bucket " + bucket + " belongs to account " + owner.get() + "; leave out --account");
        }
        return directory.accounts().stream().filter(bucket.namespace()::contains)
                .filter(account -> names.contains(account.value())).findAny()
                .orElseThrow(() -> new Refused("there is no account " + wanted + "; spillway account list shows them"));
    }

    public static ContainerName parseBucket(NamespaceName namespace, @Nullable String name) throws Refused {
        try {
            return namespace.bucket(requireField("bucket", name));
        } catch (IllegalArgumentException e) {
            throw new Refused(String.valueOf(e.getMessage()));
        }
    }

    public static String validatePrefix(@Nullable String prefix) throws Refused {
        try {
            return prefix == null || prefix.isEmpty() ? "" : new ObjectKey(prefix).value();
        } catch (IllegalArgumentException e) {
            throw new Refused("the prefix is not legal: " + e.getMessage());
        }
    }

    public static List<String> validateExcludes(@Nullable List<String> patterns) throws Refused {
        List<String> all = patterns == null ? List.of() : patterns;
        if (all.size() > MAX_EXCLUDES
                || all.stream().anyMatch(pattern -> pattern == null || pattern.isEmpty() || pattern.length() > 255)) {
            throw new Refused("--exclude takes up to " + MAX_EXCLUDES + " patterns of 1 to 255 characters");
        }
        return all;
    }

    private static Set<Option> options(@Nullable Boolean overwrite, @Nullable Boolean checksum) {
        Set<Option> options = EnumSet.of(Option.OVERWRITE, Option.CHECKSUM);
        options.removeIf(option -> !isSet(option == Option.OVERWRITE ? overwrite : checksum));
        return options;
    }

    private static boolean isSet(@Nullable Boolean flag) {
        return flag != null && flag;
    }

    public static String requireField(String name, @Nullable String value) throws Refused {
        if (value == null || value.isEmpty() || value.length() > MAX_TEXT) {
            throw new Refused("the request needs a " + name + " of 1 to " + MAX_TEXT + " characters");
        }
        return value;
    }
}
