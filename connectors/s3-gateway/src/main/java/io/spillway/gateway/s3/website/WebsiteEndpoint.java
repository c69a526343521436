package io.spillway.gateway.s3.website;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.auth.VerifiedRequest;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.error.StoreErrors;
import io.spillway.gateway.s3.object.ReadObject;
import io.spillway.gateway.s3.object.RequestAttributes;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Operation;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.Headers;
import io.spillway.gateway.s3.request.PercentCoding;
import io.spillway.gateway.s3.request.Query;
import io.spillway.gateway.s3.request.RequestHead;
import io.spillway.gateway.s3.request.ResourcePath;
import io.spillway.gateway.s3.xml.XmlElement;
import io.spillway.gateway.s3.xml.XmlOutput;

/** Serves unsigned requests to hosts named like Amazon's website endpoints: {@code BUCKET.s3-website.DOMAIN}. */
public final class WebsiteEndpoint {
    private static final String LABEL = ".s3-website";
    private static final Set<String> CONDITIONS = Set.of("range", "if-match", "if-none-match", "if-modified-since",
            "if-unmodified-since", "if-range");

    private final Containers containers;
    private final ReadObject reads;

    public WebsiteEndpoint(Containers containers, ReadObject reads) {
        this.containers = containers;
        this.reads = reads;
    }

    /** Returns the bucket and key that a request addresses, if it is for a website. */
    public static Optional<ResourcePath> parseWebsitePath(RequestHead head) throws S3Exception {
        String host = head.headers().get("host").orElse("");
        int label = host.lastIndexOf(LABEL);
        if (label < 0 || head.headers().has("authorization") || head.query().has("X-Amz-Signature")
                || head.query().has("AWSAccessKeyId")) {
            return Optional.empty();
        }
        return Optional.of(ResourcePath.of(head,
                Optional.of(host.substring(label + 1).toLowerCase(Locale.ROOT).replaceFirst(":[0-9]+$", ""))));
    }

    public S3Response serve(S3Call call) {
        try {
            if (!Set.of("GET", "HEAD").contains(call.request().head().method())) {
                throw new S3Exception(S3ErrorCode.METHOD_NOT_ALLOWED,
                        "The specified method is not allowed against this resource.");
            }
            return serve(call, BucketWebsite.DOCUMENT.findIn(containers.configuration(call.bucket()).documents())
                    .orElseThrow(() -> BucketWebsite.notConfigured(call)));
        } catch (ObjectStoreException e) {
            return errorPage(call, StoreErrors.translate(e));
        } catch (S3Exception e) {
            return e.code() == S3ErrorCode.NOT_MODIFIED ? S3Response.of(304, e.headers()) : errorPage(call, e);
        }
    }

    private S3Response serve(S3Call call, XmlElement site) throws S3Exception {
        String key = call.path().objectKey().map(ObjectKey::value).orElse("");
        Optional<S3Response> redirect = site.find("RedirectAllRequestsTo").map(all -> redirect(call, all, key, ""))
                .or(() -> applyRoutingRules(call, site, key, ""));
        if (redirect.isPresent()) {
            return redirect.get();
        }
        String index = site.requireText("IndexDocument", "Suffix");
        boolean folder = key.isEmpty() || key.endsWith("/");
        try {
            return read(call, folder ? key + index : key, CONDITIONS);
        } catch (S3Exception e) {
            int status = e.code().status();
            boolean missing = status == 403 || status == 404;
            if (missing && !folder && objectExists(call, key + "/" + index)) {
                // A location that starts with two slashes would name another host.
                return S3Response.of(302).withHeader("location",
                        "/" + PercentCoding.encodeKey(key).replaceFirst("^/", "%2F") + "/");
            }
            return applyRoutingRules(call, site, key, Integer.toString(status))
                    .or(() -> site.findText("ErrorDocument", "Key")
                            .filter(_ -> missing).flatMap(document -> errorDocument(call, document, e)))
                    .orElseThrow(() -> e);
        }
    }

    /** Applies the first routing rule that matches; the status is empty before the object is read. */
    private Optional<S3Response> applyRoutingRules(S3Call call, XmlElement site, String key, String status) {
        for (XmlElement rule : BucketWebsite.routingRules(site)) {
            String prefix = rule.findText("Condition", "KeyPrefixEquals").orElse("");
            if (key.startsWith(prefix)
                    && rule.findText("Condition", "HttpErrorCodeReturnedEquals").orElse("").equals(status)) {
                return rule.find("Redirect").map(to -> redirect(call, to, key, prefix));
            }
        }
        return Optional.empty();
    }

    private S3Response redirect(S3Call call, XmlElement to, String key, String prefix) {
        String path = to.findText("ReplaceKeyWith").map(WebsiteEndpoint::encodeNonPrintable)
                .orElseGet(() -> to.findText("ReplaceKeyPrefixWith").map(WebsiteEndpoint::encodeNonPrintable).orElse(
                        PercentCoding.encodeKey(prefix)) + PercentCoding.encodeKey(key.substring(prefix.length())));
        String query = call.query().canonical("");
        String host = to.findText("HostName").or(() -> call.headers().get("host")).orElseThrow();
        return S3Response.of(Integer.parseInt(to.findText("HttpRedirectCode").orElse("301"))).withHeader("location",
                to.findText("Protocol").orElse(call.headers().scheme()) + "://" + host + "/" + path
                        + (query.isEmpty() || path.contains("?") ? "" : "?" + query));
    }

    /** Leaves {@code #} and {@code ?} alone, since single-page applications redirect to fragments. */
    private static String encodeNonPrintable(String replacement) {
        return Pattern.compile("[^!-~]+").matcher(replacement).replaceAll(run -> PercentCoding.encode(run.group()));
    }

    private S3Response read(S3Call call, String key, Set<String> headers) throws S3Exception {
        try {
            S3Response response = readUnlessRedirect(call, key, headers);
            String location = response.headers().get(RequestAttributes.WEBSITE_REDIRECT);
            if (location == null) {
                return response;
            }
            if (response.body() instanceof S3Response.Content content) {
                content.content().close();
            }
            return S3Response.of(301).withHeader("location", location);
        } catch (ObjectStoreException.NoSuchKey e) {
            throw StoreErrors.translate(e).withDetail("Key", key);
        } catch (ObjectStoreException e) {
            throw StoreErrors.translate(e);
        }
    }

    /** An object that redirects ignores conditions and ranges (RFC 9110, section 13.2.1). */
    private S3Response readUnlessRedirect(S3Call call, String key, Set<String> headers)
            throws S3Exception, ObjectStoreException {
        S3Call read = objectCall(call, key, headers);
        try {
            return call.request().head().method().equals("HEAD") ? reads.head(read) : reads.get(read);
        } catch (S3Exception e) {
            S3Response unconditional = reads.head(objectCall(call, key, Set.of()));
            if (unconditional.headers().containsKey(RequestAttributes.WEBSITE_REDIRECT)) {
                return unconditional;
            }
            throw e;
        }
    }

    private boolean objectExists(S3Call call, String key) {
        try {
            reads.head(objectCall(call, key, Set.of()));
            return true;
        } catch (S3Exception | ObjectStoreException _) {
            return false;
        }
    }

    private Optional<S3Response> errorDocument(S3Call call, String key, S3Exception error) {
        try {
            S3Response page = read(call, key, Set.of());
            return Optional.of(page.status() == 301
                    ? page
                    : new S3Response(error.code().status(), page.headers(), page.body()).withHeader("x-amz-error-code",
                            error.code().code()));
        } catch (S3Exception _) {
            return Optional.empty();
        }
    }

    /** Drops the query, so that a visitor can neither select a version nor override response headers. */
    private static S3Call objectCall(S3Call call, String key, Set<String> headers) throws S3Exception {
        RequestHead page = call.request().head();
        Headers kept = new Headers(headers.stream()
                .flatMap(name -> page.headers().get(name).map(value -> Map.entry(name, value)).stream()).toList());
        return new S3Call(S3Operation.GET_OBJECT,
                VerifiedRequest.anonymous(new RequestHead(page.method(), page.path(), Query.parse(""), kept)),
                call.context(), new ResourcePath.Key(call.bucket(), ResourcePath.parseKey(key)), call.raw(),
                call.heap(),
                call.lookup());
    }

    private static S3Response errorPage(S3Call call, S3Exception error) {
        String title = HttpResponseStatus.valueOf(error.code().status()).toString();
        XmlOutput html = XmlOutput.html().open("head").element("title", title).close().open("body").element("h1", title)
                .open("ul").element("li", "Code: " + error.code().code()).element("li", "Message: " + error.text());
        error.details().forEach((name, value) -> html.element("li", name + ": " + value));
        html.element("li", "RequestId: " + call.context().requestId());
        return new S3Response(error.code().status(), error.headers(), new S3Response.Xml(html.bytes()))
                .withHeader("content-type", "text/html; charset=utf-8")
                .withHeader("x-amz-error-code", error.code().code());
    }
}
