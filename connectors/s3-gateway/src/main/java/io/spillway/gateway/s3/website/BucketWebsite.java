package io.spillway.gateway.s3.website;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.BucketDocument;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.ResourcePath;
import io.spillway.gateway.s3.xml.XmlElement;
/** Gets, puts and deletes a bucket's website configuration. */
public final class BucketWebsite {
    static final BucketDocument DOCUMENT = new BucketDocument("website", """
            WebsiteConfiguration: RedirectAllRequestsTo? IndexDocument? ErrorDocument? RoutingRules?
            RedirectAllRequestsTo: HostName Protocol?
            IndexDocument: Suffix
            ErrorDocument: Key
            RoutingRules: RoutingRule+
            RoutingRule: Condition? Redirect
            Condition: KeyPrefixEquals? HttpErrorCodeReturnedEquals?
            Redirect: HostName? Protocol? HttpRedirectCode? ReplaceKeyPrefixWith? ReplaceKeyWith?
            HostName = [!-~]+
            """);
    /** S3's limit. */
    private static final int MAX_RULES = 50;

    private final Containers containers;

    public BucketWebsite(Containers containers) {
        this.containers = containers;
    }

    public S3Response get(S3Call call) throws S3Exception, ObjectStoreException {
        return DOCUMENT.get(containers, call).orElseThrow(() -> notConfigured(call));
    }

    public S3Response put(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        XmlElement site = DOCUMENT.parseRequestBody(call);
        if (site.find("RedirectAllRequestsTo").isEmpty()) {
            validateDocuments(site);
        } else if (site.children().size() > 1) {
            throw S3Exception.invalidArgument("RedirectAllRequestsTo", "not null",
                    "RedirectAllRequestsTo cannot be provided in conjunction with other Routing Rules.");
        }
        validateProtocol(site.findText("RedirectAllRequestsTo", "Protocol"));
        if (routingRules(site).size() > MAX_RULES) {
            throw S3Exception.invalidRequest("A website can have at most " + MAX_RULES + " routing rules.");
        }
        for (XmlElement rule : routingRules(site)) {
            validateRule(rule);
        }
        return DOCUMENT.put(containers, call, site);
    }

    public S3Response delete(S3Call call) throws ObjectStoreException {
        return DOCUMENT.delete(containers, call);
    }

    static List<XmlElement> routingRules(XmlElement site) {
        return site.find("RoutingRules").map(XmlElement::children).orElse(List.of());
    }

    static S3Exception notConfigured(S3Call call) {
        return new S3Exception(S3ErrorCode.NO_SUCH_WEBSITE_CONFIGURATION,
                "The specified bucket does not have a website configuration")
                .withDetail("BucketName", call.bucket().localName());
    }

    private static void validateDocuments(XmlElement site) throws S3Exception {
        String suffix = site.findText("IndexDocument", "Suffix")
                .orElseThrow(() -> S3Exception.invalidArgument("IndexDocument", "null",
                        "A value for IndexDocument Suffix must be provided if RedirectAllRequestsTo is empty"));
        if (suffix.isEmpty() || suffix.contains("/")) {
            throw S3Exception.invalidArgument("IndexDocument", suffix, "The IndexDocument Suffix is not well formed");
        }
        if (site.find("ErrorDocument").isPresent()) {
            ResourcePath.parseKey(site.requireText("ErrorDocument", "Key"));
        }
    }

    private static void validateRule(XmlElement rule) throws S3Exception {
        for (XmlElement part : rule.children()) {
            if (part.children().isEmpty()) {
                throw S3Exception.invalidRequest(part.name() + " cannot be empty.");
            }
        }
        if (rule.find("Redirect", "ReplaceKeyWith").isPresent()
                && rule.find("Redirect", "ReplaceKeyPrefixWith").isPresent()) {
            throw S3Exception.invalidRequest("You can only define ReplaceKeyPrefix or ReplaceKey but not both.");
        }
        validateProtocol(rule.findText("Redirect", "Protocol"));
        require(rule.findText("Redirect", "HttpRedirectCode"), "30[1-578]",
                "HttpRedirectCode must be 301 to 305, 307 or 308.");
        require(rule.findText("Condition", "HttpErrorCodeReturnedEquals"), "[45][0-9][0-9]",
                "HttpErrorCodeReturnedEquals must be 4XX or 5XX.");
    }

    private static void validateProtocol(Optional<String> protocol) throws S3Exception {
        require(protocol, "https?", "Invalid protocol, protocol can be http or https.");
    }

    private static void require(Optional<String> value, String pattern, String message) throws S3Exception {
        if (value.isPresent() && !value.get().matches(pattern)) {
            throw S3Exception.invalidRequest(message);
        }
    }
}
