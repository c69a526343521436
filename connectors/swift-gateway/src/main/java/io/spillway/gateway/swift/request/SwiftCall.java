package io.spillway.gateway.swift.request;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

import io.spillway.cluster.api.access.AccessRequest;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;
import io.spillway.cluster.api.object.RequestContext.Principal.SystemPrincipal;
import io.spillway.gateway.s3.body.BodyReader;
import io.spillway.gateway.s3.body.HeapBudget;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.request.RequestHead;
/**
 * An authenticated request.
 *
 * @param context has no permissions, so the store denies it; see {@link #needing}
 * @param ownership whether the caller has unrestricted access to the path's account
 */
public record SwiftCall(RequestHead head, SwiftPath path, AccountPrincipal caller, BooleanSupplier ownership,
        RequestContext context, Instant time,
        BodyReader body, HeapBudget.Share heap) {
    /** A document, its parsed form and the response about it. */
    private static final int HEAP_PER_BYTE = 16;

    public RequestContext needing(String... permissions) {
        return context.withRequiredPermissions(permissions);
    }

    public RequestContext reading(ObjectRef ref) {
        return needing(ref.version().isPresent() ? "s3:GetObjectVersion" : "s3:GetObject");
    }

    public RequestContext copying(ObjectRef source) {
        return new RequestContext(caller, context.requestId(), context.client(), context.deadline(),
                new AccessRequest(List.of("s3:PutObject"),
                        Optional.of(reading(source).access().permissions().getFirst()), context.access().keys(),
                        Optional.empty()));
    }

    public RequestContext listing(String prefix) {
        return needing("s3:ListBucket").with(keys -> keys.add("s3:prefix", prefix));
    }

    /** Returns a system context for follow-up reads of a request that the store authorises. */
    public RequestContext systemContext() {
        return new RequestContext(new SystemPrincipal("swift"), context.requestId(), context.deadline());
    }

    /** An empty header counts as absent. */
    public Optional<String> header(String name) {
        return head.headers().get(name).filter(value -> !value.isEmpty());
    }

    /** Returns an empty string for an absent parameter. */
    public String parameter(String name) {
        return head.query().get(name).orElse("");
    }

    public boolean isOwner() {
        return ownership.getAsBoolean();
    }

    public boolean isHead() {
        return head.method().equals("HEAD");
    }

    /** Applies the version-id parameter. */
    public ObjectRef versionOf(ObjectRef current) throws SwiftException {
        return parameter("version-id").isEmpty() ? current : current.atVersion(version("version-id"));
    }

    public VersionId version(String name) throws SwiftException {
        try {
            return VersionId.parse(parameter(name));
        } catch (IllegalArgumentException _) {
            throw new SwiftException(400, "Invalid " + name + "; take one from a listing with ?versions");
        }
    }

    /** Returns empty for a chunked body. */
    public OptionalLong length() throws SwiftException {
        return header("transfer-encoding").isPresent()
                ? OptionalLong.empty()
                : OptionalLong.of(Long.parseLong(
                        header("content-length")
                                .orElseThrow(() -> new SwiftException(411, "Send Content-Length or a chunked body"))));
    }

    /** Reads the whole body into the request's share of the heap. */
    public byte[] readBody(int limit) throws SwiftException, IOException {
        long announced = length().orElse(0);
        ByteArrayOutputStream document = new ByteArrayOutputStream();
        ByteBuffer piece = ByteBuffer.allocate(8192);
        while (Math.max(announced, document.size()) <= limit) {
            if (body.read(piece.clear()) < 0) {
                reserveHeap((long) document.size() * HEAP_PER_BYTE);
                return document.toByteArray();
            }
            reserveHeap(2L * document.size());
            document.write(piece.array(), 0, piece.position());
        }
        throw new SwiftException(413, "The request body may have at most " + limit + " bytes");
    }

    public void reserveHeap(long bytes) throws SwiftException, IOException {
        try {
            heap.reserve(bytes);
        } catch (S3Exception e) {
            throw SwiftException.of(e);
        }
    }
}
