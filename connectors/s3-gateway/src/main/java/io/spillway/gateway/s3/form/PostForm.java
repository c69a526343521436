package io.spillway.gateway.s3.form;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.gateway.s3.auth.RequestVerifier;
import io.spillway.gateway.s3.auth.VerifiedRequest;
import io.spillway.gateway.s3.body.BodyException;
import io.spillway.gateway.s3.body.BodyReader;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.Headers;
import io.spillway.gateway.s3.request.PercentCoding;
import io.spillway.gateway.s3.request.RequestHead;
import io.spillway.gateway.s3.request.ResourcePath;
import io.spillway.gateway.s3.tagging.TagRules;
import io.spillway.gateway.s3.xml.XmlOutput;

/** A form whose signature and policy hold. Reading it yields the file, within the policy's size limits. */
public final class PostForm implements BodyReader {
    private static final Pattern HEADER_FIELDS = Pattern.compile(
            "cache-control|content-(type|disposition|encoding|language|md5)|expires|x-spillway-.*|x-amz-(?!(algorithm"
                    + "|credential|signature)$).*");
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cntrl}&&[^\\t]]");

    private final MultipartReader file;
    private final Map<String, String> fields = new TreeMap<>();
    private final ResourcePath.Key path;
    private final VerifiedRequest request;
    private final PostPolicy.SizeRange size;
    private long receivedBytes;

    /** Reads and verifies the fields of a POST to a bucket. */
    public PostForm(RequestHead post, ContainerName bucket, BodyReader body, RequestVerifier verifier, Clock clock)
            throws S3Exception, IOException {
        file = new MultipartReader(contentType(post), body);
        MultipartReader.Fields sent = file.fields();
        String filename = sent.filename()
                .substring(Math.max(sent.filename().lastIndexOf('/'), sent.filename().lastIndexOf('\\')) + 1);
        if (filename.length() > ObjectKey.MAX_BYTES) {
            throw new S3Exception(S3ErrorCode.KEY_TOO_LONG, "The name of your file is too long");
        }
        int expanded = 0;
        for (Map.Entry<String, String> field : sent.values().entrySet()) {
            String value = field.getValue().replace("${filename}", filename);
            expanded += value.length();
            if (expanded > MultipartReader.MAX_FIELD_BYTES) {
                throw new S3Exception(S3ErrorCode.MAX_POST_PRE_DATA_LENGTH_EXCEEDED,
                        "The fields of your POST request are too large once ${filename} is replaced.");
            }
            fields.put(field.getKey(), new String(value.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8));
        }
        if (!fields.containsKey("key")) {
            throw S3Exception.invalidArgument("key", "",
                    "Bucket POST must contain a field named 'key'.  If it is specified, please check the order of"
                            + " the fields.");
        }
        path = new ResourcePath.Key(bucket, ResourcePath.parseKey(fields.get("key")));
        RequestHead head = new RequestHead(post.method(), post.path(), post.query(), headersFromFields(post, fields));
        request = verifier.verifyForm(head, fields);
        fields.put("bucket", bucket.value());
        String policy = fields.get("policy");
        size = policy == null ? PostPolicy.SizeRange.ANY : PostPolicy.parse(policy).enforce(fields, clock.instant());
    }

    /** Returns the request with the form's signer as its principal and the fields as its headers. */
    public VerifiedRequest request() {
        return request;
    }

    public ResourcePath.Key path() {
        return path;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        int count = file.read(target);
        receivedBytes += Math.max(count, 0);
        if (receivedBytes > size.max()) {
            throw wrongSize(S3ErrorCode.ENTITY_TOO_LARGE, "exceeds the maximum", "MaxSizeAllowed", size.max());
        }
        if (count < 0 && receivedBytes < size.min()) {
            throw wrongSize(S3ErrorCode.ENTITY_TOO_SMALL, "is smaller than the minimum", "MinSizeAllowed", size.min());
        }
        return count;
    }

    /** Turns the response of PutObject into the one that the form asks for. */
    public S3Response respond(S3Response put) {
        String etag = put.headers().getOrDefault("etag", "");
        String key = PercentCoding.encode(path.key().value());
        Optional<URI> redirect = redirect();
        if (redirect.isPresent()) {
            String[] url = redirect.get().toASCIIString().split("#", 2);
            return S3Response.of(303, put.headers()).withHeader("location",
                    url[0] + (url[0].contains("?") ? "&" : "?") + "bucket=" + path.bucket().localName() + "&key=" + key
                            + "&etag="
                            + PercentCoding.encode(etag) + (url.length > 1 ? "#" + url[1] : ""));
        }
        String location = request.head().headers().scheme() + "://" + request.head().headers().get("host").orElse("")
                + request.head().canonicalPath().replaceFirst("/$", "") + "/" + key;
        Map<String, String> headers = put.withHeader("location", location).headers();
        return switch (fields.getOrDefault("success_action_status", "")) {
            case "200" -> S3Response.of(200, headers);
            case "201" -> new S3Response(201, headers,
                    new S3Response.Xml(XmlOutput.withoutNamespace("PostResponse").element("Location", location)
                            .element("Bucket", path.bucket().localName()).element("Key", path.key().value())
                            .element("ETag", etag).bytes()));
            default -> S3Response.of(204, headers);
        };
    }

    /** S3 treats a URL that it cannot interpret as absent. */
    private Optional<URI> redirect() {
        try {
            URI url = new URI(fields.getOrDefault("success_action_redirect", fields.getOrDefault("redirect", "")));
            return Optional.of(url).filter(_ -> url.isAbsolute() && url.getScheme().matches("(?i)https?"));
        } catch (URISyntaxException _) {
            return Optional.empty();
        }
    }

    private static String contentType(RequestHead post) throws S3Exception {
        if (!post.query().names().stream().allMatch(name -> name.startsWith("x-") && !name.startsWith("x-amz-"))) {
            throw S3Exception.notImplemented("POST to a bucket with the query parameters " + post.query().names());
        }
        String type = post.headers().getSingleValue("content-type").orElse("");
        if (!type.toLowerCase(Locale.ROOT).startsWith("multipart/form-data")) {
            throw new S3Exception(S3ErrorCode.PRECONDITION_FAILED,
                    "At least one of the pre-conditions you specified did not hold")
                    .withDetail("Condition", "Bucket POST must be of the enclosure-type multipart/form-data");
        }
        for (String name : post.headers().names()) {
            if (name.matches("authorization|if-.*|x-spillway-.*|x-amz-(?!user-agent).*")) {
                throw S3Exception.invalidArgument(name, "",
                        "A form carries its signature and options in fields; remove the header " + name);
            }
        }
        return type;
    }

    private static Headers headersFromFields(RequestHead post, Map<String, String> fields) throws S3Exception {
        Map<String, String> headers = new HashMap<>();
        for (Map.Entry<String, String> field : fields.entrySet()) {
            String name = field.getKey().equals("acl") ? "x-amz-acl" : field.getKey();
            byte[] value = field.getValue().getBytes(StandardCharsets.UTF_8);
            if (name.equals("tagging")) {
                headers.put(TagRules.HEADER, TagRules.asHeader(value));
            } else if (HEADER_FIELDS.matcher(name).matches()) {
                if (!Headers.isName(name) || CONTROL.matcher(field.getValue()).find()) {
                    throw S3Exception.invalidArgument(PercentCoding.encode(name), "",
                            "The field contains characters that an HTTP header cannot hold");
                }
                headers.put(name, new String(value, StandardCharsets.ISO_8859_1));
            }
        }
        for (String name : List.of("host", "referer", "user-agent")) {
            post.headers().get(name).ifPresent(value -> headers.put(name, value));
        }
        // The file's length is unknown until its closing boundary.
        headers.put("transfer-encoding", "chunked");
        return new Headers(headers.entrySet(), post.headers().tlsVersion());
    }

    private BodyException wrongSize(S3ErrorCode code, String relation, String element, long limit) {
        return new BodyException(new S3Exception(code, "Your proposed upload " + relation + " allowed size")
                .withDetail("ProposedSize", Long.toString(receivedBytes)).withDetail(element, Long.toString(limit)));
    }
}
