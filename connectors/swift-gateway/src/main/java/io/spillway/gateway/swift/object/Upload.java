package io.spillway.gateway.swift.object;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.body.BodyException;
import io.spillway.gateway.s3.body.BodyReader;
import io.spillway.gateway.s3.error.StoreErrors;
import io.spillway.gateway.swift.request.SwiftCall;
import io.spillway.gateway.swift.request.SwiftException;

import static java.nio.charset.StandardCharsets.UTF_8;
/** The bytes of a write. */
record Upload(BodyReader body, OptionalLong length, Map<ChecksumAlgorithm, byte[]> expectedChecksums)
        implements
            ObjectSource {
    static Upload of(SwiftCall call) throws SwiftException {
        Optional<String> etag = etag(call);
        if (etag.isPresent() && (etag.get().length() != 32 || !etag.get().chars().allMatch(HexFormat::isHexDigit))) {
            throw new SwiftException(422, "The ETag must be the MD5 of the body, in hexadecimal");
        }
        return new Upload(call.body(), call.length(),
                etag.map(md5 -> Map.of(ChecksumAlgorithm.MD5, HexFormat.of().parseHex(md5))).orElse(Map.of()));
    }

    static Upload of(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        return new Upload(Channels.newChannel(new ByteArrayInputStream(bytes))::read, OptionalLong.of(bytes.length),
                Map.of());
    }

    static Upload of(ObjectContent content, long length) {
        return new Upload(target -> {
            try {
                return content.read(target);
            } catch (ObjectStoreException e) {
                throw new BodyException(StoreErrors.translate(e));
            }
        }, OptionalLong.of(length), Map.of());
    }

    static Optional<String> etag(SwiftCall call) {
        return call.header("etag").map(etag -> etag.replace("\"", ""));
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        return body.read(target);
    }
}
