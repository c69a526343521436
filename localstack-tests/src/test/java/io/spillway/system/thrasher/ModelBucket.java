package io.spillway.system.thrasher;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A bucket that records what is acknowledged of it. */
final class ModelBucket {
    /** Policies tier the keys with this prefix. */
    static final String COLD = "cold/";
    /** A bucket policy denies all clients this object, so the model does not track its content. */
    static final String DENIED = COLD + "secret";
    private static final String CHECKSUM = "x-amz-checksum-sha256";
    private static final String ENCRYPTION = "x-amz-server-side-encryption";
    private static final String LOCK = "x-amz-object-lock-mode";
    private static final String NOTE = "x-amz-meta-note";
    /** The place of the lock mode in an object's value. */
    private static final int LOCK_FIELD = 5;

    final Tenant tenant;
    final String name;
    final Fact existence;
    /** By subresource. */
    final Map<String, Fact> settings = new TreeMap<>();
    /** By key, or by key and version as in a URL. */
    final Map<String, Fact> objects = new TreeMap<>();
    final WriteOrder order = new WriteOrder();
    /** The only site that has it, if it is not replicated. */
    Optional<Site> home = Optional.empty();
    /** The start of its last acknowledged backup. */
    Instant backedUp = Instant.EPOCH;
    /** The last recovery point that was published for it. */
    Instant protectedUntil = Instant.EPOCH;
    /** The end of the last policy run that tiered its objects. */
    Instant lastTiered = Instant.EPOCH;

    ModelBucket(Tenant tenant, String name) {
        this.tenant = tenant;
        this.name = name;
        existence = new Fact("bucket " + this, tenant, site -> read(site, "?location", _ -> Fact.PRESENT));
    }

    private interface Summary {
        String of(Client.Response response) throws Exception;
    }

    private String read(Site site, String rest, Summary summary) throws Exception {
        return read(tenant.client, site.s3(), rest, summary);
    }

    /** Returns the value of an object's fact as any appliance serves it. */
    String readObject(Client client, URI s3, String key) throws Exception {
        return read(client, s3, "/" + key, got -> String.join(" ", Client.digest("MD5", got.body()), got.header("ETag"),
                got.header(CHECKSUM), got.header(NOTE), got.header(ENCRYPTION), got.header(LOCK),
                got.header("x-amz-tagging-count")));
    }

    private String read(Client client, URI s3, String rest, Summary summary) throws Exception {
        Client.Response response = client.send(s3, "GET", "/" + name + rest, new byte[0],
                Map.of("x-amz-checksum-mode", "ENABLED"));
        return switch (response.status()) {
            case 200 -> summary.of(response);
            case 404 -> Fact.ABSENT;
            default -> response.toString();
        };
    }

    Stream<Fact> facts() {
        return Stream.of(List.of(existence), settings.values(), objects.values()).flatMap(Collection::stream);
    }

    /** The keys that hold an object. */
    List<String> keys() {
        return objects.keySet().stream().filter(key -> !key.contains("?") && objects.get(key).exists()).toList();
    }

    boolean has(String subresource) {
        return settings.containsKey(subresource) && settings.get(subresource).exists();
    }

    String path(String key) {
        return "/" + name + "/" + key;
    }

    void create(Site site) throws Exception {
        tenant.client.change(site, "PUT", "/" + name, "");
        existence.acknowledge(Fact.PRESENT);
    }

    /** @param essence a pattern for the part of the document that has to come back */
    void configure(Site site, String subresource, String essence, String document) throws Exception {
        UnaryOperator<String> summary = text -> Pattern.compile(essence).matcher(text).results().findFirst()
                .map(found -> found.group()).orElse(Fact.ABSENT);
        tenant.client.change(site, "PUT", "/" + name + "?" + subresource, document);
        settings.computeIfAbsent(subresource, _ -> new Fact(subresource + " of " + this, tenant,
                at -> read(at, "?" + subresource, response -> summary.apply(response.text()))))
                .acknowledge(summary.apply(document));
    }

    private Fact object(String key) {
        return objects.computeIfAbsent(key, _ -> new Fact(this + "/" + key, tenant,
                site -> readObject(tenant.client, site.s3(), key)));
    }

    enum Upload {
        SINGLE, MULTIPART
    }

    void put(Site site, String key, byte[] body, Upload upload) throws Exception {
        order.record(() -> upload(site, key, body, upload));
    }

    private void upload(Site site, String key, byte[] body, Upload upload) throws Exception {
        Map<String, String> headers = new HashMap<>(Map.of(NOTE, "n" + body.length, "x-amz-tagging", "a=b&c=d"));
        if (has("object-lock")) {
            headers.putAll(Map.of(LOCK, "GOVERNANCE", "x-amz-object-lock-retain-until-date",
                    Instant.now().plus(Duration.ofDays(2)).truncatedTo(ChronoUnit.SECONDS).toString()));
        }
        String checksum = Client.digest("SHA-256", body);
        String etag;
        Client.Response done;
        if (upload == Upload.SINGLE) {
            headers.put(CHECKSUM, checksum);
            done = tenant.client.change(site, "PUT", path(key), body, headers);
            etag = done.header("ETag");
        } else {
            headers.put("x-amz-checksum-algorithm", "SHA256");
            String open = path(key) + "?uploadId=" + tenant.client
                    .change(site, "POST", path(key) + "?uploads", new byte[0], headers).element("UploadId");
            String part = tenant.client.change(site, "PUT", open + "&partNumber=1", body, Map.of(CHECKSUM, checksum))
                    .header("ETag");
            done = tenant.client.change(site, "POST", open, """
                    <CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>%s</ETag>
                    <ChecksumSHA256>%s</ChecksumSHA256></Part></CompleteMultipartUpload>""".formatted(part, checksum));
            etag = done.element("ETag");
            checksum = done.element("ChecksumSHA256");
        }
        String value = String.join(" ", Client.digest("MD5", body), etag, checksum, headers.get(NOTE),
                has("encryption") ? "AES256" : "", headers.getOrDefault(LOCK, ""), "2");
        object(key).acknowledge(value);
        if (has("versioning")) {
            object(key + "?versionId=" + done.header("x-amz-version-id")).acknowledge(value);
        }
    }

    /** Records that a rule has locked the only version of a key. */
    void retained(String key) {
        objects.forEach((path, fact) -> {
            if (path.equals(key) || path.startsWith(key + "?")) {
                String[] fields = fact.value().split(" ", -1);
                fields[LOCK_FIELD] = "GOVERNANCE";
                fact.acknowledge(String.join(" ", fields));
            }
        });
    }

    /** Imports two files that are old, but in use. The second is inline. The bucket must have no settings. */
    void importFiles(Site site, String key, byte[] body) throws Exception {
        importFiles(site, key, body, 0);
    }

    /** @param fillers further files, which are deleted after the import */
    void importFiles(Site site, String key, byte[] body, int fillers) throws Exception {
        Path share = Files.createTempDirectory(site.nodes.getFirst().data.getParent(), "share");
        var files = List.of(Map.entry(key, body), Map.entry(key + "-head", Arrays.copyOf(body, 100)));
        for (var file : files) {
            Files.setLastModifiedTime(Files.write(share.resolve(file.getKey()), file.getValue()),
                    FileTime.from(Instant.now().minus(Duration.ofDays(400))));
        }
        StringBuilder deletes = new StringBuilder();
        for (int i = 0; i < fillers; i++) {
            Files.setLastModifiedTime(Files.writeString(share.resolve("filler-" + i), "filler"),
                    Files.getLastModifiedTime(share.resolve(key)));
            deletes.append("<Object><Key>filler-").append(i).append("</Key></Object>");
        }
        site.run(tenant.namespace, "bucket import --yes --wait --timeout 2m", share, name);
        if (fillers > 0) {
            tenant.client.change(site, "POST", "/" + name + "?delete",
                    ("<Delete>" + deletes + "</Delete>").getBytes(StandardCharsets.UTF_8), Map.of());
        }
        for (var file : files) {
            String etag = HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(file.getValue()));
            object(file.getKey()).acknowledge(
                    String.join(" ", Client.digest("MD5", file.getValue()), '"' + etag + '"', "", "", "", "", ""));
        }
    }

    /** @param key with or without a version; a version must not be the current one */
    void delete(Site site, String key) throws Exception {
        order.record(() -> {
            tenant.client.change(site, "DELETE", path(key), new byte[0],
                    has("object-lock") ? Map.of("x-amz-bypass-governance-retention", "true") : Map.of());
            Optional.ofNullable(objects.get(key)).ifPresent(fact -> fact.acknowledge(Fact.ABSENT));
        });
    }

    @Override
    public String toString() {
        return tenant.qualified(name);
    }
}
