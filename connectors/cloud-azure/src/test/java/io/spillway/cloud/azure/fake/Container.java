package io.spillway.cloud.azure.fake;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cloud.azure.fake.FakeAzure.Setting;

import static io.spillway.cloud.azure.fake.Answer.element;
import static io.spillway.cloud.azure.fake.Refusal.require;
import static java.nio.charset.StandardCharsets.UTF_8;

/** The blobs of the one container, and the operations on them. The caller lets one request in at a time. */
final class Container {
    /** Names in the order of UTF-16, and their versions oldest first. */
    private static final Comparator<Blob> ORDER = Comparator.comparing((Blob blob) -> blob.name)
            .thenComparingLong(blob -> blob.sequence);
    private static final Pattern LISTED_BLOCK = Pattern.compile("<(Latest|Committed|Uncommitted)>([^<]*)<");
    private static final int SHORT_PAGE = 2;

    final Set<Setting> settings = EnumSet.noneOf(Setting.class);
    final NavigableSet<Blob> blobs = new TreeSet<>(ORDER);
    private final Map<String, Map<String, Blob.Block>> uncommitted = new HashMap<>();
    private final Map<String, Blob> markers = new HashMap<>();
    String sku = "Standard_LRS";
    private long writes;
    private Instant now = Instant.EPOCH;

    Answer answer(Request request, Instant time) {
        now = time;
        blobs.forEach(this::finishRehydration);
        Request.Address address = request.address();
        require(address.container().equals(FakeAzure.CONTAINER) && !settings.contains(Setting.CONTAINER_DELETED)
                || request.operation() == Operation.GET_ACCOUNT_INFORMATION, 404, "ContainerNotFound");
        require(address.blob().length() <= 1024 && address.blob().split("/", -1).length <= 254, 400, "OutOfRangeInput");
        require(request.operation() != Operation.GET_ACCOUNT_INFORMATION
                || !settings.contains(Setting.ACCOUNT_INFORMATION_DENIED), 403, "AuthorizationPermissionMismatch");
        return switch (request.operation()) {
            case GET_ACCOUNT_INFORMATION ->
                Answer.of(200).with("x-ms-sku-name", sku).with("x-ms-account-kind", "StorageV2")
                        .with("x-ms-is-hns-enabled", settings.contains(Setting.HIERARCHICAL_NAMESPACE));
            case GET_CONTAINER_PROPERTIES -> Answer.of(200).with("ETag", "\"0x1\"").with("Last-Modified", Instant.EPOCH)
                    .with("x-ms-has-immutability-policy", settings.contains(Setting.CONTAINER_POLICY))
                    .with("x-ms-has-legal-hold", settings.contains(Setting.CONTAINER_LEGAL_HOLD))
                    .with("x-ms-immutable-storage-with-versioning-enabled",
                            settings.contains(Setting.VERSION_IMMUTABILITY));
            case LIST_BLOBS -> list(address);
            case GET_BLOB -> get(request);
            case GET_BLOB_PROPERTIES -> existing(request).properties();
            case GET_BLOCK_LIST -> blockList(address);
            case PUT_BLOB -> put(request);
            case PUT_BLOCK -> putBlock(request);
            case PUT_BLOCK_LIST -> putBlockList(request);
            case COPY_BLOB -> copy(request);
            case SET_BLOB_TIER -> setTier(request);
            case SET_BLOB_METADATA -> setMetadata(request);
            case SET_IMMUTABILITY_POLICY -> setPolicy(request);
            case DELETE_BLOB, DELETE_VERSION -> delete(request);
        };
    }

    private void finishRehydration(Blob blob) {
        if (blob.rehydration == null || blob.rehydration.done().isAfter(now)) {
            return;
        }
        blob.tier = blob.rehydration.tier();
        if ("pending".equals(blob.copyStatus)) {
            blob.copyStatus = "success";
            blob.copied = blob.rehydration.done();
            blob.modified = blob.copied;
            blob.etag = newEtag();
        }
        blob.rehydration = null;
    }

    private String newEtag() {
        return "0x8D%013X".formatted(++writes);
    }

    Optional<Blob> current(String name) {
        return blobs.stream().filter(blob -> blob.name.equals(name) && blob.current && blob.remainingDays == null)
                .findAny();
    }

    private Optional<Blob> find(Request.Address address) {
        String version = address.get("versionid");
        return version.isEmpty()
                ? current(address.blob())
                : blobs.stream().filter(blob -> blob.name.equals(address.blob()) && version.equals(blob.version))
                        .filter(blob -> blob.remainingDays == null)
                        .findAny();
    }

    private Blob found(Request.Address address) {
        return find(address).orElseThrow(() -> new Refusal(404, "BlobNotFound"));
    }

    private Blob existing(Request request) {
        Blob blob = found(request.address());
        require(blob.matches(request.headers().getOrDefault("if-match", "*")), 412, "ConditionNotMet");
        return blob;
    }

    private Answer list(Request.Address address) {
        List<String> include = List.of(address.get("include").split(",", -1));
        String marker = address.get("marker");
        require(marker.isEmpty() || markers.containsKey(marker), 400, "InvalidQueryParameterValue");
        int most = Math.min(5000, Integer.parseInt(address.query().getOrDefault("maxresults", "5000")));
        require(most > 0, 400, "OutOfRangeQueryParameterValue");
        if (settings.contains(Setting.SHORT_PAGES)) {
            most = marker.isEmpty() ? 0 : Math.min(most, SHORT_PAGE);
        }
        List<Blob> rest = (marker.isEmpty() ? blobs : blobs.tailSet(markers.get(marker))).stream()
                .filter(blob -> blob.name.startsWith(address.get("prefix"))
                        && blob.name.compareTo(address.get("startfrom")) >= 0)
                .filter(blob -> blob.remainingDays == null || include.contains("deleted"))
                .filter(blob -> blob.current || include.contains("versions")).toList();
        String next = "";
        if (rest.size() > most) {
            next = "2!" + markers.size() + "!MDAw+/--";
            markers.put(next, rest.get(most));
        }
        return Answer.xml(200, "<EnumerationResults ContainerName=\"" + address.container() + "\"><Blobs>"
                + rest.stream().limit(most).map(blob -> blob.listed(include)).collect(Collectors.joining())
                + "</Blobs>" + element("NextMarker", next) + "</EnumerationResults>");
    }

    private Answer get(Request request) {
        Blob blob = existing(request);
        blob.requireOnline();
        String range = request.headers().getOrDefault("x-ms-range", request.header("range"));
        if (range.isEmpty()) {
            return blob.describe(Answer.of(200, blob.bytes(0, blob.length())));
        }
        String[] ends = range.substring("bytes=".length()).split("-", 2);
        long first = Long.parseLong(ends[0]);
        require(first < blob.length(), 416, "InvalidRange");
        long last = Math.min(blob.length() - 1L, ends[1].isEmpty() ? Long.MAX_VALUE : Long.parseLong(ends[1]));
        return blob.describe(Answer.of(206, blob.bytes((int) first, (int) last + 1))).with("Content-Range",
                "bytes " + first + "-" + last + "/" + blob.length());
    }

    /** It takes no condition. */
    private Answer blockList(Request.Address address) {
        Optional<Blob> blob = find(address);
        require(blob.isPresent() || uncommitted.containsKey(address.blob()), 404, "BlobNotFound");
        blob.ifPresent(Blob::requireOnline);
        String type = address.query().getOrDefault("blocklisttype", "committed");
        Answer answer = Answer.xml(200, "<BlockList>"
                + (type.equals("uncommitted")
                        ? ""
                        : blocks("CommittedBlocks", blob.map(found -> found.blocks).orElse(List.of())))
                + (type.equals("committed")
                        ? ""
                        : blocks("UncommittedBlocks", uncommitted.getOrDefault(address.blob(), Map.of()).values()))
                + "</BlockList>");
        return blob.map(found -> found.identify(answer).with("x-ms-blob-content-length", found.length()))
                .orElse(answer);
    }

    private static String blocks(String kind, Collection<Blob.Block> blocks) {
        return blocks.stream().filter(block -> !block.id().isEmpty())
                .map(block -> "<Block>" + element("Name", block.id()) + element("Size", block.bytes().remaining())
                        + "</Block>")
                .collect(Collectors.joining("", "<" + kind + ">", "</" + kind + ">"));
    }

    private static String tier(Request request) {
        String tier = request.headers().getOrDefault("x-ms-access-tier", "Hot");
        require(tier.matches("Hot|Cool|Cold|Archive"), 400, "InvalidHeaderValue");
        return tier;
    }

    private Answer put(Request request) {
        require(request.header("x-ms-blob-type").equals("BlockBlob"), 400, "MissingRequiredHeader");
        String md5 = request.verifiedMd5();
        requireWritable(request);
        return commit(new Blob(request.address().blob(), List.of(new Blob.Block("", request.body())),
                request.metadata(), md5, tier(request)))
                .identify(Answer.of(201)).with("Content-MD5", md5);
    }

    private Answer putBlock(Request request) {
        String id = request.address().get("blockid");
        require(id.matches("[A-Za-z0-9+/]+=*") && Base64.getDecoder().decode(id).length <= 64, 400,
                "InvalidQueryParameterValue");
        String md5 = request.verifiedMd5();
        find(request.address()).ifPresent(Blob::requireOnline);
        Map<String, Blob.Block> staged = uncommitted.computeIfAbsent(request.address().blob(), _ -> new TreeMap<>());
        require(staged.keySet().stream().allMatch(other -> other.length() == id.length()), 400, "InvalidBlobOrBlock");
        staged.put(id, new Blob.Block(id, request.body()));
        return Answer.of(201).with("Content-MD5", request.header("content-md5").isEmpty() ? null : md5)
                .with("x-ms-request-server-encrypted", true);
    }

    /** The MD5 of the whole blob is stored unchecked. */
    private Answer putBlockList(Request request) {
        String _ = request.verifiedMd5();
        requireWritable(request);
        String name = request.address().blob();
        List<Blob.Block> blocks = LISTED_BLOCK.matcher(new String(request.bytes(), UTF_8)).results()
                .map(listed -> Stream.concat(
                        uncommitted.getOrDefault(name, Map.of()).values().stream()
                                .filter(_ -> !listed.group(1).equals("Committed")),
                        current(name).stream().flatMap(blob -> blob.blocks.stream())
                                .filter(_ -> !listed.group(1).equals("Uncommitted")))
                        .filter(block -> block.id().equals(listed.group(2))).findFirst()
                        .orElseThrow(() -> new Refusal(400, "InvalidBlockList")))
                .toList();
        return commit(new Blob(name, blocks, request.metadata(), request.headers().get("x-ms-blob-content-md5"),
                tier(request))).identify(Answer.of(201));
    }

    private void requireWritable(Request request) {
        Optional<Blob> former = current(request.address().blob());
        String match = request.header("if-match");
        require(former.isEmpty() || !request.header("if-none-match").equals("*"), 409, "BlobAlreadyExists");
        require(match.isEmpty() || former.filter(blob -> blob.matches(match)).isPresent(), 412, "ConditionNotMet");
        former.ifPresent(Blob::requireOnline);
    }

    Blob commit(Blob blob) {
        blob.created = current(blob.name).map(former -> former.created).orElse(now);
        current(blob.name).ifPresent(this::retire);
        blob.etag = newEtag();
        blob.sequence = writes;
        blob.modified = now;
        assignVersion(blob);
        uncommitted.remove(blob.name);
        blobs.add(blob);
        return blob;
    }

    private void assignVersion(Blob blob) {
        if (blob.version == null
                && (settings.contains(Setting.VERSIONING) || settings.contains(Setting.VERSION_IMMUTABILITY))) {
            blob.version = blob.modified.toString().replace("Z", ".%07dZ".formatted(blob.sequence));
        }
    }

    /** A blob from before versioning was enabled gets its version only now. */
    void retire(Blob blob) {
        assignVersion(blob);
        blob.current = false;
        if (blob.version == null) {
            blobs.remove(blob);
        }
    }

    private Answer copy(Request request) {
        Blob source = find(Request.Address.parse(request.header("x-ms-copy-source")))
                .orElseThrow(() -> new Refusal(404, "CannotVerifyCopySource"));
        require(source.matches(request.headers().getOrDefault("x-ms-source-if-match", "*")), 412,
                "SourceConditionNotMet");
        if (!request.header("x-ms-access-tier").matches("Hot|Cool|Cold")
                || request.headers().containsKey("x-ms-requires-sync")) {
            source.requireOnline();
        }
        requireWritable(request);
        Blob copy = new Blob(request.address().blob(), source.blocks,
                request.metadata().isEmpty() ? source.metadata : request.metadata(), source.md5, tier(request));
        if (source.tier.equals(Blob.ARCHIVE)) {
            copy.tier = Blob.ARCHIVE;
            copy.rehydration = Blob.Rehydration.begin(request, now);
        }
        boolean pending = copy.rehydration != null && settings.contains(Setting.PENDING_COPIES);
        copy.copyStatus = pending ? "pending" : "success";
        copy.copied = pending ? null : now;
        return commit(copy).identify(Answer.of(202)).with("x-ms-copy-id", new UUID(0, writes)).with("x-ms-copy-status",
                copy.copyStatus);
    }

    /** A failed copy leaves an empty blob with the metadata. */
    void failCopies() {
        for (Blob copy : blobs.stream().filter(blob -> blob.rehydration != null).toList()) {
            blobs.remove(copy);
            Blob empty = commit(new Blob(copy.name, List.of(), copy.metadata, null, copy.rehydration.tier()));
            empty.copyStatus = "failed";
            empty.copied = now;
        }
    }

    private Answer setTier(Request request) {
        Blob blob = found(request.address());
        String tier = tier(request);
        require(blob.rehydration == null || blob.rehydration.tier().equals(tier), 409, "BlobBeingRehydrated");
        if (!blob.tier.equals(Blob.ARCHIVE) || tier.equals(Blob.ARCHIVE)) {
            blob.tier = tier;
            return Answer.of(200);
        }
        Blob.Rehydration asked = Blob.Rehydration.begin(request, now);
        if (blob.rehydration == null || asked.done().isBefore(blob.rehydration.done())) {
            blob.rehydration = asked;
        }
        return Answer.of(202);
    }

    /** It makes a version, and even an expired policy forbids it. */
    private Answer setMetadata(Request request) {
        Blob former = existing(request);
        former.requireOnline();
        former.requireMutable(Instant.MIN);
        Blob blob = commit(new Blob(former.name, former.blocks, request.metadata(), former.md5, former.tier));
        blob.copyStatus = former.copyStatus;
        blob.copied = former.copied;
        return blob.identify(Answer.of(200));
    }

    /** It ignores If-Match, keeps the ETag, and answers the mode in lower case. The reference names no codes for its errors. */
    private Answer setPolicy(Request request) {
        Blob blob = found(request.address());
        require(settings.contains(Setting.VERSION_IMMUTABILITY), 409, "InvalidOperation");
        if (settings.contains(Setting.NO_LOCKS_IN_ARCHIVE)) {
            blob.requireOnline();
        }
        Instant until = DateTimeFormatter.RFC_1123_DATE_TIME
                .parse(request.header("x-ms-immutability-policy-until-date"), Instant::from);
        String mode = request.headers().getOrDefault("x-ms-immutability-policy-mode", "unlocked")
                .toLowerCase(Locale.ROOT);
        require(until.isAfter(now) && mode.matches("(un)?locked"), 400, "InvalidHeaderValue");
        require(!"locked".equals(blob.policyMode) || mode.equals("locked") && !until.isBefore(blob.immutableUntil), 409,
                "InvalidOperation");
        blob.immutableUntil = until;
        blob.policyMode = mode;
        return Answer.of(200).with("x-ms-immutability-policy-until-date", until).with("x-ms-immutability-policy-mode",
                mode);
    }

    private Answer delete(Request request) {
        Blob blob = existing(request);
        require(!blob.current || request.operation() == Operation.DELETE_BLOB, 403, "OperationNotAllowedOnRootBlob");
        if (!settings.contains(Setting.UNENFORCED_LOCKS)) {
            blob.requireMutable(now);
        }
        if (blob.current) {
            retire(blob);
            uncommitted.remove(blob.name);
        } else {
            blobs.remove(blob);
        }
        return Answer.of(202);
    }
}
