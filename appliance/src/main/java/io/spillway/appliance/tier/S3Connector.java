package io.spillway.appliance.tier;

import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.probe.TargetProbe;
import io.spillway.cloud.s3.S3Access;
import io.spillway.cloud.s3.S3Access.CredentialSource;
import io.spillway.cloud.s3.S3CloudStore;
import io.spillway.cloud.s3.S3CloudStore.S3Credentials;
import io.spillway.cloud.s3.S3Detection;
import io.spillway.cloud.s3.S3Dialect;
import io.spillway.cloud.s3.S3Dialect.Verification;
import io.spillway.cloud.s3.S3Settings;
import io.spillway.cloud.s3.S3StorageClass;
import io.spillway.cloud.s3.S3Target;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.policy.price.Place;
import io.spillway.tier.pack.NativeName;
import io.spillway.tier.pack.PackName;

/** Buckets of AWS S3 and of services that speak its language. */
final class S3Connector implements TargetConnector {
    private static final String ACCESS_KEY = "aws_access_key_id";
    private static final String SECRET_KEY = "aws_secret_access_key";
    private static final String SESSION_TOKEN = "aws_session_token";
    private static final String STORED_CLASS = "stored-class";
    /** Absent for AWS, and for services that do all that it does. */
    private static final String DIALECT = "dialect";
    private static final String DEFAULT_REGION = "us-east-1";

    @Override
    public String type() {
        return "s3";
    }

    @Override
    public Map<String, String> settings(TargetRequest request) throws TierException {
        request.allowOnly(TargetRequest.BUCKET, TargetRequest.PREFIX, TargetRequest.ENDPOINT, TargetRequest.REGION,
                TargetRequest.CLASS, TargetRequest.PROXY, TargetRequest.CA, TargetRequest.AWS_PROFILE,
                TargetRequest.AWS_CHAIN, TargetRequest.DETECT);
        requireOneSourceOfCredentials(request);
        Map<String, String> settings = new HashMap<>(Map.of(TargetRequest.BUCKET,
                request.required(TargetRequest.BUCKET, "my-archive"), TargetRequest.PREFIX, request.prefix(),
                TargetRequest.REGION, request.setting(TargetRequest.REGION).orElse(DEFAULT_REGION), STORED_CLASS,
                storedClass(request)));
        settings.putAll(NetworkSettings.of(request));
        request.setting(TargetRequest.AWS_PROFILE).ifPresent(name -> settings.put(TargetRequest.AWS_PROFILE, name));
        request.setting(TargetRequest.AWS_CHAIN).ifPresent(on -> settings.put(TargetRequest.AWS_CHAIN, on));
        Optional<String> endpoint = request.setting(TargetRequest.ENDPOINT);
        if (endpoint.isPresent()) {
            settings.put(TargetRequest.ENDPOINT, KeptSettings.endpoint(endpoint.get()));
        }
        try {
            target(settings);
            return settings;
        } catch (IllegalArgumentException e) {
            throw new TierException("the target cannot be described so: " + e.getMessage(), e);
        }
    }

    /** The machine's own credentials are never a default: a forgotten option would send them to whatever endpoint is named. */
    private static void requireOneSourceOfCredentials(TargetRequest request) throws TierException {
        boolean keys = request.credentials().containsKey(ACCESS_KEY) && request.credentials().containsKey(SECRET_KEY);
        Optional<String> chain = request.setting(TargetRequest.AWS_CHAIN);
        if (chain.filter(on -> !on.equals("on")).isPresent()) {
            throw new TierException("the setting aws-chain is on, or left out");
        }
        long sources = Stream.of(keys, chain.isPresent(), request.setting(TargetRequest.AWS_PROFILE).isPresent())
                .filter(given -> given).count();
        if (sources == 0) {
            throw new TierException("a target of type s3 needs --credentials FILE, a file in AWS's form with "
                    + ACCESS_KEY + " and " + SECRET_KEY + " under [default]; or --aws-profile NAME, or --aws-chain");
        }
        if (sources > 1) {
            throw new TierException("give one of --credentials with access keys, --aws-profile and --aws-chain");
        }
    }

    @Override
    public Map<String, String> discover(TargetRequest request, Map<String, String> settings,
            Optional<Map<String, String>> known) throws TierException, CloudException {
        boolean asked = request.setting(TargetRequest.DETECT).isPresent();
        if (TargetRequest.isReadOnly(request.settings())) {
            if (asked) {
                throw new TierException("--detect writes to the target, which this site only reads; leave it out");
            }
            return known.isPresent() ? withNotedDialect(request, settings) : discoverExisting(request, settings);
        }
        if (known.isPresent() && !asked) {
            return with(settings, dialect(known.get()));
        }
        Map<String, String> located = located(request, settings);
        if (!settings.containsKey(TargetRequest.ENDPOINT)) {
            return located;
        }
        S3Dialect found = S3Detection.dialect(target(located), access(located, request::credentials));
        if (known.filter(before -> dialect(before).singlePart() == Verification.CRC32C).isPresent()
                && found.singlePart() != Verification.CRC32C) {
            throw new TierException("the service no longer verifies the CRC-32C by which the objects in this target are"
                    + " known; see what has changed there, or in a proxy on the way");
        }
        return with(located, found);
    }

    @Override
    public Map<String, String> discoverExisting(TargetRequest request, Map<String, String> settings)
            throws TierException, CloudException {
        return withNotedDialect(request, located(request, settings));
    }

    private static Map<String, String> withNotedDialect(TargetRequest request, Map<String, String> located)
            throws TierException, CloudException {
        return located.containsKey(TargetRequest.ENDPOINT)
                ? with(located, S3Detection.noted(target(located), access(located, request::credentials)))
                : located;
    }

    /** Follows the bucket to its region, unless the operator has named another one. */
    private static Map<String, String> located(TargetRequest request, Map<String, String> settings)
            throws TierException, CloudException {
        String region = S3Detection.region(target(settings), access(settings, request::credentials));
        if (request.setting(TargetRequest.REGION).filter(given -> !given.equals(region)).isPresent()) {
            throw new TierException("bucket " + settings.get(TargetRequest.BUCKET) + " is in region " + region
                    + "; write --region " + region);
        }
        Map<String, String> located = new HashMap<>(settings);
        located.put(TargetRequest.REGION, region);
        return located;
    }

    private static Map<String, String> with(Map<String, String> settings, S3Dialect dialect) throws TierException {
        if (dialect.multipart() == Verification.READ_BACK
                && S3StorageClass.isArchive(new KeptSettings(settings).get(STORED_CLASS))) {
            throw new TierException("this service's uploads are verified by reading them back, which an archive class"
                    + " does not allow; choose another --class");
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
    public Optional<String> newerThanFormat23(Map<String, String> settings) {
        return Stream.of(TargetRequest.AWS_PROFILE, TargetRequest.AWS_CHAIN).filter(settings::containsKey).findFirst()
                .map(name -> "--" + name).or(() -> NetworkSettings.newerThanFormat23(settings))
                .or(() -> Optional.ofNullable(settings.get(DIALECT))
                        .map(dialect -> "a service that differs from AWS (" + dialect + ")"));
    }

    @Override
    public List<String> details(TargetRecord target) {
        S3Access access = access(target.settings(), target::credentials);
        S3Dialect dialect = dialect(target.settings());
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
            case CredentialSource.Keys _ -> KeptSettings.secret(target.credentials(), SESSION_TOKEN)
                    .ifPresent(_ -> details.add("warning: its session token expires, and nothing renews it;"
                            + " use --aws-profile or --aws-chain"));
        }
        return details;
    }

    private static S3Access access(Map<String, String> settings, Supplier<Map<String, Secret>> secrets) {
        KeptSettings kept = new KeptSettings(settings);
        CredentialSource source = new CredentialSource.Keys(() -> credentials(secrets.get()));
        if (settings.containsKey(TargetRequest.AWS_PROFILE)) {
            source = new CredentialSource.Profile(kept.get(TargetRequest.AWS_PROFILE));
        } else if (settings.containsKey(TargetRequest.AWS_CHAIN)) {
            source = new CredentialSource.Chain();
        }
        return new S3Access(source, NetworkSettings.network(settings, secrets.get(), kept.endpoint().orElseGet(
                () -> URI.create("https://s3." + kept.get(TargetRequest.REGION) + ".amazonaws.com"))));
    }

    /** A class of S3's own is what objects are stored in; any other name is only shown to readers. */
    private static String storedClass(TargetRequest request) throws TierException {
        String shown = request.setting(TargetRequest.CLASS).orElse("");
        try {
            return S3StorageClass.storedFor(shown);
        } catch (IllegalArgumentException e) {
            throw new TierException("--class " + shown + ": " + e.getMessage(), e);
        }
    }

    @Override
    public CloudStore open(Map<String, String> settings, Supplier<Map<String, Secret>> credentials) {
        S3Settings defaults = S3Settings.DEFAULT;
        return new S3CloudStore(target(settings), new S3Settings(new KeptSettings(settings).get(STORED_CLASS),
                key -> PackName.of(key).isPresent() || NativeName.is(key) || TargetProbe.isInClassOfPacks(key),
                dialect(settings), defaults.parts(), defaults.limits()),
                access(settings, credentials));
    }

    @Override
    public String where(Map<String, String> settings) {
        KeptSettings kept = new KeptSettings(settings);
        return kept.bucket() + kept.endpoint().map(url -> " at " + url).orElseGet(
                () -> " in " + kept.get(TargetRequest.REGION)) + ", stored in class " + kept.get(STORED_CLASS);
    }

    /** Other services speak S3 too, at an endpoint and a price of their own. */
    @Override
    public Optional<Place> place(Map<String, String> settings) {
        KeptSettings kept = new KeptSettings(settings);
        return kept.endpoint().isPresent()
                ? Optional.empty()
                : Optional.of(new Place("aws", kept.get(TargetRequest.REGION), kept.get(STORED_CLASS)));
    }

    private static S3Target target(Map<String, String> settings) {
        KeptSettings kept = new KeptSettings(settings);
        return new S3Target(kept.get(TargetRequest.BUCKET), kept.get(TargetRequest.REGION), kept.endpoint(),
                kept.get(TargetRequest.PREFIX));
    }

    private static S3Credentials credentials(Map<String, Secret> secrets) {
        return new S3Credentials(KeptSettings.secret(secrets, ACCESS_KEY).orElse(""),
                KeptSettings.secret(secrets, SECRET_KEY).orElse(""), KeptSettings.secret(secrets, SESSION_TOKEN));
    }
}
