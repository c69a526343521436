package io.spillway.cloud.s3;

import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudKey;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.provider.InvalidTargetException;
import io.spillway.cloud.api.provider.NetworkSettings;
import io.spillway.cloud.api.provider.TargetCredentials;
import io.spillway.cloud.api.provider.TargetForm;
import io.spillway.cloud.api.provider.TargetForm.Choice;
import io.spillway.cloud.api.provider.TargetForm.Field;
import io.spillway.cloud.api.provider.TargetForm.Input;
import io.spillway.cloud.api.provider.TargetOptions;
import io.spillway.cloud.api.provider.TargetProvider;
import io.spillway.cloud.api.provider.TargetSettings;
import io.spillway.cloud.s3.S3Access.CredentialSource;
import io.spillway.cloud.s3.S3CloudStore.S3Credentials;
import io.spillway.cloud.s3.S3Dialect.Verification;

/** Buckets of Amazon S3 and of S3-compatible services. */
public final class S3TargetProvider implements TargetProvider {
    private static final String ACCESS_KEY = "aws_access_key_id";
    private static final String SECRET_KEY = "aws_secret_access_key";
    private static final String SESSION_TOKEN = "aws_session_token";
    private static final String STORED_CLASS = TargetOptions.STORED_CLASS;
    private static final String AWS_PROFILE = "aws-profile";
    private static final String AWS_CHAIN = "aws-chain";
    /** The dialect setting is absent for AWS and fully compatible services. */
    private static final String DIALECT = "dialect";
    private static final String DEFAULT_REGION = "us-east-1";

    @Override
    public String type() {
        return "s3";
    }

    @Override
    public TargetForm form() {
        return new TargetForm("Amazon S3 or compatible",
                List.of(TargetForm.BUCKET, TargetForm.PREFIX, TargetForm.endpoint("Leave empty for AWS."),
                        new Field(TargetOptions.REGION, "Region", Input.OPTIONAL, "detected", ""),
                        new Field(TargetOptions.CLASS, "Storage class", Input.OPTIONAL, "",
                                "Flexible Retrieval and Deep Archive take hours to read.",
                                List.of(new Choice("", "Standard"), new Choice("STANDARD_IA", "Standard-IA"),
                                        new Choice("GLACIER_IR", "Glacier Instant Retrieval"),
                                        new Choice("GLACIER", "Glacier Flexible Retrieval"),
                                        new Choice("DEEP_ARCHIVE", "Glacier Deep Archive")))),
                List.of(new Field(ACCESS_KEY, "Access key ID", Input.REQUIRED),
                        new Field(SECRET_KEY, "Secret access key", Input.SECRET)),
                List.of());
    }

    @Override
    public Set<String> options() {
        return Set.of(TargetOptions.BUCKET, TargetOptions.PREFIX, TargetOptions.ENDPOINT, TargetOptions.REGION,
                TargetOptions.CLASS, TargetOptions.PROXY, TargetOptions.CA, AWS_PROFILE,
                AWS_CHAIN, TargetOptions.DETECT);
    }

    @Override
    public Set<String> credentialOptions() {
        return Set.of(AWS_PROFILE, AWS_CHAIN);
    }

    @Override
    public Map<String, String> settings(TargetOptions request) throws InvalidTargetException {
        requireOneSourceOfCredentials(request);
        Map<String, String> settings = new HashMap<>(Map.of(TargetOptions.BUCKET,
                request.required(TargetOptions.BUCKET, "my-archive"), TargetOptions.PREFIX, request.prefix(),
                TargetOptions.REGION, request.setting(TargetOptions.REGION).orElse(DEFAULT_REGION), STORED_CLASS,
                storedClass(request)));
        settings.putAll(NetworkSettings.of(request));
        request.setting(AWS_PROFILE).ifPresent(name -> settings.put(AWS_PROFILE, name));
        request.setting(AWS_CHAIN).ifPresent(on -> settings.put(AWS_CHAIN, on));
        Optional<String> endpoint = request.setting(TargetOptions.ENDPOINT);
        if (endpoint.isPresent()) {
            settings.put(TargetOptions.ENDPOINT, TargetSettings.endpoint(endpoint.get()));
        }
        try {
            target(settings);
            return settings;
        } catch (IllegalArgumentException e) {
            throw new InvalidTargetException("invalid target settings: " + e.getMessage(), e);
        }
    }

    /**
     * The machine's own credentials are never a default: a forgotten option would send them to whatever endpoint is
     * named.
     */
    private static void requireOneSourceOfCredentials(TargetOptions request) throws InvalidTargetException {
        boolean keys = request.credentials().find(ACCESS_KEY).isPresent()
                && request.credentials().find(SECRET_KEY).isPresent();
        Optional<String> chain = request.setting(AWS_CHAIN);
        if (chain.filter(on -> !on.equals("on")).isPresent()) {
            throw new InvalidTargetException("the setting aws-chain is on, or left out");
        }
        long sources = Stream.of(keys, chain.isPresent(), request.setting(AWS_PROFILE).isPresent())
                .filter(given -> given).count();
        if (sources == 0) {
            throw new InvalidTargetException("a target of type s3 needs --credentials FILE, a file in AWS's form with "
                    + ACCESS_KEY + " and " + SECRET_KEY + " under [default]; or --aws-profile NAME, or --aws-chain")
                    .forOption("credentials");
        }
        if (sources > 1) {
            throw new InvalidTargetException(
                    "give one of --credentials with access keys, --aws-profile and --aws-chain")
                    .forOption("credentials");
        }
    }

    @Override
    public Map<String, String> discover(TargetOptions request, Map<String, String> settings,
            Optional<Map<String, String>> known) throws InvalidTargetException, CloudException {
        boolean asked = request.setting(TargetOptions.DETECT).isPresent();
        if (request.isReadOnly()) {
            if (asked) {
                throw new InvalidTargetException(
                        "--detect writes to the target, which this site only reads; leave it out");
            }
            return known.isPresent() ? withRecordedDialect(request, settings) : discoverExisting(request, settings);
        }
        if (known.isPresent() && !asked) {
            return withDialect(settings, dialect(known.get()));
        }
        Map<String, String> located = withDetectedRegion(request, settings);
        if (!settings.containsKey(TargetOptions.ENDPOINT)) {
            return located;
        }
        S3Dialect found = S3Detection.dialect(target(located), access(located, request::credentials));
        if (known.filter(before -> dialect(before).singlePart() == Verification.CRC32C).isPresent()
                && found.singlePart() != Verification.CRC32C) {
            throw new InvalidTargetException(
                    "the service no longer verifies the CRC-32C by which the objects in this target are"
                            + " known; see what has changed there, or in a proxy on the way");
        }
        return withDialect(located, found);
    }

    @Override
    public Map<String, String> discoverExisting(TargetOptions request, Map<String, String> settings)
            throws InvalidTargetException, CloudException {
        return withRecordedDialect(request, withDetectedRegion(request, settings));
    }

    private static Map<String, String> withRecordedDialect(TargetOptions request, Map<String, String> located)
            throws InvalidTargetException, CloudException {
        return located.containsKey(TargetOptions.ENDPOINT)
                ? withDialect(located, S3Detection.readRecordedDialect(target(located), access(located,
                        request::credentials)))
                : located;
    }

    /** Follows the bucket to its region, unless the operator has named another one. */
    private static Map<String, String> withDetectedRegion(TargetOptions request, Map<String, String> settings)
            throws InvalidTargetException, CloudException {
        String region = S3Detection.region(target(settings), access(settings, request::credentials));
        if (request.setting(TargetOptions.REGION).filter(given -> !given.equals(region)).isPresent()) {
            throw new InvalidTargetException("bucket " + settings.get(TargetOptions.BUCKET) + " is in region " + region
                    + "; write --region " + region).forOption("region");
        }
        Map<String, String> located = new HashMap<>(settings);
        located.put(TargetOptions.REGION, region);
        return located;
    }

    private static Map<String, String> withDialect(Map<String, String> settings, S3Dialect dialect)
            throws InvalidTargetException {
        if (dialect.multipart() == Verification.READ_BACK
                && S3StorageClass.isArchive(new TargetSettings(settings).get(STORED_CLASS))) {
            throw new InvalidTargetException(
                    "this service's uploads are verified by reading them back, which an archive class"
                            + " does not allow; choose another --class")
                    .forOption("class");
        }
        Map<String, String> all = new HashMap<>(settings);
        if (!dialect.equals(S3Dialect.AWS)) {
            all.put(DIALECT, dialect.toString());
        }
        return all;
    }

    private static S3Dialect dialect(Map<String, String> settings) {
        return S3Dialect.parse(settings.getOrDefault(DIALECT, ""));
    }

    @Override
    public List<String> details(Map<String, String> settings, TargetCredentials credentials) {
        S3Access access = access(settings, () -> credentials);
        S3Dialect dialect = dialect(settings);
        List<String> details = new ArrayList<>(NetworkSettings.details(access.network()));
        details.add("uploads are verified by " + dialect.singlePart().words()
                + (dialect.multipart() == dialect.singlePart()
                        ? ""
                        : ", those in parts by " + dialect.multipart().words()));
        if (!dialect.equals(S3Dialect.AWS)) {
            details.add("the service differs from AWS: " + dialect.toString().replace(",", ", "));
        }
        switch (access.credentials()) {
            case CredentialSource.Chain _ -> details.add("credentials come from the AWS credential chain");
            case CredentialSource.Profile(String name) -> details.add("credentials come from the AWS profile " + name);
            case CredentialSource.Keys _ -> credentials.find(SESSION_TOKEN)
                    .ifPresent(_ -> details.add("warning: its session token expires, and nothing renews it;"
                            + " use --aws-profile or --aws-chain"));
        }
        return details;
    }

    private static S3Access access(Map<String, String> settings, Supplier<TargetCredentials> secrets) {
        TargetSettings kept = new TargetSettings(settings);
        CredentialSource source = new CredentialSource.Keys(() -> credentials(secrets.get()));
        if (settings.containsKey(AWS_PROFILE)) {
            source = new CredentialSource.Profile(kept.get(AWS_PROFILE));
        } else if (settings.containsKey(AWS_CHAIN)) {
            source = new CredentialSource.Chain();
        }
        return new S3Access(source, NetworkSettings.network(settings, secrets.get(), kept.endpoint().orElseGet(
                () -> URI.create("https://s3." + kept.get(TargetOptions.REGION) + ".amazonaws.com"))));
    }

    /** A class of S3's own is what objects are stored in; any other name is only shown to readers. */
    private static String storedClass(TargetOptions request) throws InvalidTargetException {
        String shown = request.setting(TargetOptions.CLASS).orElse("");
        try {
            return S3StorageClass.storedFor(shown);
        } catch (IllegalArgumentException e) {
            throw new InvalidTargetException("--class " + shown + ": " + e.getMessage(), e).forOption("class");
        }
    }

    @Override
    public CloudStore open(Map<String, String> settings, Supplier<TargetCredentials> credentials,
            Predicate<CloudKey> holdsObjectData) {
        S3Settings defaults = S3Settings.DEFAULT;
        return new S3CloudStore(target(settings), new S3Settings(new TargetSettings(settings).get(STORED_CLASS),
                holdsObjectData,
                dialect(settings), defaults.parts(), defaults.limits()),
                access(settings, credentials));
    }

    @Override
    public String where(Map<String, String> settings) {
        TargetSettings kept = new TargetSettings(settings);
        return kept.bucket() + kept.endpoint().map(url -> " at " + url).orElseGet(
                () -> " in " + kept.get(TargetOptions.REGION)) + ", stored in class " + kept.get(STORED_CLASS);
    }

    /** List prices apply only to AWS, not to other endpoints. */
    @Override
    public Optional<PriceKey> priceKey(Map<String, String> settings) {
        TargetSettings kept = new TargetSettings(settings);
        return kept.endpoint().isPresent()
                ? Optional.empty()
                : Optional.of(new PriceKey("aws", kept.get(TargetOptions.REGION), kept.get(STORED_CLASS)));
    }

    private static S3Target target(Map<String, String> settings) {
        TargetSettings kept = new TargetSettings(settings);
        return new S3Target(kept.get(TargetOptions.BUCKET), kept.get(TargetOptions.REGION), kept.endpoint(),
                kept.get(TargetOptions.PREFIX));
    }

    private static S3Credentials credentials(TargetCredentials secrets) {
        return new S3Credentials(secrets.find(ACCESS_KEY).orElse(""),
                secrets.find(SECRET_KEY).orElse(""), secrets.find(SESSION_TOKEN));
    }
}
