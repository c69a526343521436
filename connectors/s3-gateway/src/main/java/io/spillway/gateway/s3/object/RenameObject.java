package io.spillway.gateway.s3.object;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Collectors;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ChecksumDigest;
import io.spillway.cluster.api.object.FileOperations;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.request.Headers;
import io.spillway.gateway.s3.request.PercentCoding;
import io.spillway.gateway.s3.request.ResourcePath;
import io.spillway.gateway.s3.xml.XmlOutput;
/** RenameObject, and its extension to a prefix; see docs/internals/formats/file-extensions.md. */
public final class RenameObject {
    private static final String SOURCE = "x-amz-rename-source";
    private static final String TOKEN = "x-amz-client-token";

    private final FileOperations store;

    public RenameObject(FileOperations store) {
        this.store = store;
    }

    public S3Response renameObject(S3Call call) throws S3Exception, ObjectStoreException {
        Headers headers = call.headers();
        var onSource = new ReadConditions(headers, SOURCE + "-", S3ErrorCode.PRECONDITION_FAILED);
        var onDestination = new ReadConditions(headers, "", S3ErrorCode.PRECONDITION_FAILED);
        WriteCondition condition = RequestAttributes.parseWriteCondition(headers);
        boolean mayBeAbsent = condition.equals(WriteCondition.ALWAYS) || condition.equals(WriteCondition.IF_ABSENT);
        store.rename(call.context(),
                new FileOperations.RenameRequest(call.bucket(), parseSourceKey(call), call.key(), onSource::areMet,
                        destination -> destination.map(onDestination::areMet).orElse(mayBeAbsent),
                        parseClientToken(call)));
        return S3Response.of(200);
    }

    public S3Response renamePrefix(S3Call call) throws S3Exception, ObjectStoreException {
        FileOperations.RenamedPage page = store.renamePrefix(call.context(), parsePrefixRename(call));
        return S3Response.xml(XmlOutput.inS3Namespace("RenamePrefixResult").element("Renamed", page.objects())
                .element("IsTruncated", page.truncated()));
    }

    private static FileOperations.PrefixRename parsePrefixRename(S3Call call) throws S3Exception {
        ObjectKey source = parseSourceKey(call);
        try {
            return new FileOperations.PrefixRename(call.bucket(), source, call.key(),
                    RequestAttributes.parseWriteCondition(call.headers()).equals(WriteCondition.IF_ABSENT)
                            ? FileOperations.ConflictMode.REFUSE
                            : FileOperations.ConflictMode.REPLACE);
        } catch (IllegalArgumentException e) {
            throw S3Exception.invalidArgument(SOURCE, source.value(), String.valueOf(e.getMessage()));
        }
    }

    /** Amazon's examples give the key with and without the bucket, and with and without a leading slash. */
    private static ObjectKey parseSourceKey(S3Call call) throws S3Exception {
        String header = call.header(SOURCE).orElse("");
        String path = PercentCoding.decodePath(header.startsWith("/") ? header.substring(1) : header);
        String bucket = call.bucket().localName() + "/";
        String key = path.startsWith(bucket) ? path.substring(bucket.length()) : path;
        if (key.isEmpty() || header.contains("?")) {
            throw S3Exception.invalidArgument(SOURCE, header, SOURCE + " must be /BUCKET/KEY, URL-encoded");
        }
        return ResourcePath.parseKey(key);
    }

    private static Optional<FileOperations.ClientToken> parseClientToken(S3Call call) throws S3Exception {
        Optional<String> token = call.header(TOKEN);
        if (token.isPresent() && !token.get().matches("[!-~]{1,64}")) {
            throw S3Exception.invalidArgument(TOKEN, "", "A client token has 1 to 64 printable ASCII characters");
        }
        String parameters = call.headers().names().stream()
                .filter(name -> name.startsWith(SOURCE) || name.startsWith("if-"))
                .map(name -> name + ":" + call.headers().get(name).orElseThrow())
                .collect(Collectors.joining("\n", "", "\n\n" + call.key()));
        // Scoped by account, since temporary credentials can change between retries.
        return token
                .map(value -> new FileOperations.ClientToken(truncatedSha256(call.account() + " " + value),
                        truncatedSha256(parameters)));
    }

    private static String truncatedSha256(String text) {
        return HexFormat.of()
                .formatHex(ChecksumDigest.of(ChecksumAlgorithm.SHA256, text.getBytes(StandardCharsets.UTF_8)), 0, 16);
    }
}
