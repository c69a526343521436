package io.spillway.gateway.s3.iam;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

import io.spillway.cluster.api.account.IamApi;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.gateway.s3.auth.RequestVerifier;
import io.spillway.gateway.s3.body.BodyReader;
import io.spillway.gateway.s3.body.HeapBudget;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.RequestHead;
import io.spillway.gateway.s3.xml.XmlOutput;

/** Decodes and verifies a request to IAM or STS, and encodes its result or error. */
public final class IamEndpoint {
    /** The body is read before its sender is known, so all these requests share one account's part of the heap. */
    public static final AccountName HEAP_ACCOUNT = new AccountName("iam.requests");
    /** Twice the largest policy, fully percent-encoded. */
    private static final int MAX_BODY = 64 << 10;
    /** Fifty tags take a hundred parameters. */
    private static final int MAX_PARAMETERS = 160;
    /** The body is held as bytes, as text, and decoded. */
    private static final long HEAP_PER_BYTE = 4;
    /**
     * Memory up to this size is bounded by the connection limit alone, so unauthenticated clients that exhaust the
     * budget cannot block ordinary calls.
     */
    private static final long UNBUDGETED_BYTES = 16 << 10;
    private static final String STS_VERSION = "2011-06-15";

    private final IamApi api;
    private final RequestVerifier verifier;

    public IamEndpoint(IamApi api, RequestVerifier verifier) {
        this.api = api;
        this.verifier = verifier;
    }

    /** Whether this is a request of the Query protocol. No S3 operation has its shape. */
    public static boolean isIamRequest(RequestHead head) {
        if (head.path().length != 1 || head.headers().get("host").orElse("").contains(".s3-website")) {
            return false;
        }
        boolean post = head.method().equals("POST");
        return head.query().has("Action")
                ? post || head.method().equals("GET")
                : post && head.query().names().isEmpty() && head.headers().get("content-type").orElse("")
                        .startsWith("application/x-www-form-urlencoded");
    }

    public S3Response serve(RequestHead head, BodyReader body, HeapBudget.Share heap, String requestId,
            InetAddress client) throws IOException {
        try {
            byte[] form = read(body, heap);
            Optional<IamApi.Signer> signer = verifier.verifyQuery(head, form);
            Map<String, String> parameters = parseParameters(head, form);
            String action = Objects.requireNonNullElse(parameters.remove("Action"), "");
            String namespace = STS_VERSION.equals(parameters.remove("Version"))
                    ? "https://sts.amazonaws.com/doc/2011-06-15/"
                    : "https://iam.amazonaws.com/doc/2010-05-08/";
            Map<String, ?> result = api
                    .perform(new IamApi.Request(action, parameters, signer, client.getHostAddress(),
                            head.headers().isSecure()));
            XmlOutput xml = XmlOutput.inNamespace(namespace, action + "Response");
            write(xml, action + "Result", result);
            byte[] document = xml.open("ResponseMetadata").element("RequestId", requestId).bytes();
            reserveHeap(heap, document.length);
            return xmlResponse(200, document, requestId);
        } catch (IamException e) {
            return errorResponse(e.code().status(), e.code().text(), e.text(), requestId);
        } catch (S3Exception e) {
            return errorResponse(e.code().status(), e.code().code(), e.text(), requestId);
        }
    }

    private static byte[] read(BodyReader body, HeapBudget.Share heap) throws IOException, S3Exception, IamException {
        var form = new ByteArrayOutputStream();
        ByteBuffer block = ByteBuffer.allocate(2048);
        while (body.read(block.clear()) >= 0) {
            form.write(block.array(), 0, block.position());
            if (form.size() > MAX_BODY) {
                throw invalid("The request body exceeds " + MAX_BODY + " bytes.");
            }
            reserveHeap(heap, HEAP_PER_BYTE * form.size());
        }
        return form.toByteArray();
    }

    private static void reserveHeap(HeapBudget.Share heap, long bytes) throws IOException, S3Exception {
        if (bytes > UNBUDGETED_BYTES) {
            heap.reserve(bytes);
        }
    }

    private static Map<String, String> parseParameters(RequestHead head, byte[] form) throws IamException {
        Map<String, String> parameters = new HashMap<>();
        head.query().names().stream().filter(name -> !name.startsWith("X-Amz-"))
                .forEach(name -> parameters.put(name, head.query().get(name).orElse("")));
        String[] pairs = new String(form, StandardCharsets.UTF_8).split("&", MAX_PARAMETERS + 1);
        if (pairs.length > MAX_PARAMETERS) {
            throw invalid("The request has more than " + MAX_PARAMETERS + " parameters.");
        }
        for (String pair : pairs) {
            String[] parts = pair.split("=", 2);
            if (!pair.isEmpty()
                    && parameters.put(decode(parts[0]), parts.length == 2 ? decode(parts[1]) : "") != null) {
                throw invalid("A parameter may be given only once.");
            }
        }
        return parameters;
    }

    private static String decode(String text) throws IamException {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            throw invalid("The request body has a malformed percent escape.");
        }
    }

    private static void write(XmlOutput xml, String element, Object value) {
        xml.open(element);
        switch (value) {
            case Map<?, ?> fields ->
                fields.forEach((name, field) -> write(xml, String.valueOf(name), Objects.requireNonNull(field)));
            case Collection<?> members ->
                members.forEach(member -> write(xml, "member", Objects.requireNonNull(member)));
            case Object scalar -> xml.appendText(scalar.toString());
        }
        xml.close();
    }

    private static IamException invalid(String message) {
        return new IamException(IamException.Code.VALIDATION, message);
    }

    private static S3Response errorResponse(int status, String code, String message, String requestId) {
        return xmlResponse(status,
                XmlOutput.inNamespace("https://sts.amazonaws.com/doc/2011-06-15/", "ErrorResponse").open("Error")
                        .element("Type", status < 500 ? "Sender" : "Receiver").element("Code", code)
                        .element("Message", message).close().element("RequestId", requestId).bytes(),
                requestId);
    }

    private static S3Response xmlResponse(int status, byte[] document, String requestId) {
        return new S3Response(status, Map.of("x-amzn-RequestId", requestId), new S3Response.Xml(document));
    }
}
