package io.spillway.functions.request;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.util.HexFormat;
import java.util.List;

import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
/** A function's output, served in place of the stored object. */
final class FunctionOutput implements ObjectContent {
    private final BodyBuffer body;
    private final ObjectStat stat;
    private ReadableByteChannel bytes;

    FunctionOutput(ObjectStat stored, ObjectAttributes attributes, BodyBuffer body) {
        this.body = body;
        bytes = Channels.newChannel(body.stream());
        stat = new ObjectStat(stored.ref(), stored.publicId(), body.size(),
                HexFormat.of().formatHex(body.checksum(ChecksumAlgorithm.MD5)),
                stored.modified(), attributes, stored.tags(), List.of(), stored.storagePolicy(), stored.storageClass(),
                List.of(),
                stored.lock(), stored.expires());
    }

    @Override
    public ObjectStat stat() {
        return stat;
    }

    @Override
    public void select(ByteRange range) {
        if (range.end() > stat.size()) {
            throw new IllegalArgumentException(range + " is outside " + stat.size() + " bytes");
        }
        bytes = Channels.newChannel(body.stream(range));
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        return bytes.read(target);
    }

    @Override
    public void close() {
        body.close();
    }
}
