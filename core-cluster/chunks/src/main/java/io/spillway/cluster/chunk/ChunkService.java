package io.spillway.cluster.chunk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

import io.spillway.cluster.api.location.Location.ChunkId;
import io.spillway.cluster.api.name.VolumeId;
import io.spillway.cluster.chunk.ChunkDescription.ChunkDigest;
import io.spillway.cluster.chunk.ChunkVolume.StoredChunk;
import io.spillway.cluster.link.InboundBody;
import io.spillway.cluster.link.NodeCall;
import io.spillway.cluster.link.OutboundBody;
import io.spillway.cluster.link.RefusedCall;

/**
 * Serves this node's volumes to other nodes.
 *
 * <pre>
 *   GET  /chunks/VOLUME?after=     its chunks, a line for each
 *   POST /chunks/VOLUME            removes the chunks named in the body
 *   PUT  /chunks/VOLUME/CHUNK      writes one; its description is in a trailer; cold= as {@link ChunkVolume#createCold}
 *   GET  /chunks/VOLUME/CHUNK      reads a range (from=, length=); size= and the body describe the expected chunk
 *   POST /chunks/VOLUME/CHUNK      returns its description
 * </pre>
 */
public final class ChunkService implements NodeCall.Service {
    public static final String PATH = "/chunks/";
    static final String DESCRIPTION_TRAILER = "X-Spillway-Chunk";
    static final String DESCRIBE_METHOD = "POST";
    static final String COLD_PARAMETER = "cold";
    /** The HTTP statuses that distinguish kinds of {@link ChunkException}. */
    static final int CORRUPT = 422;
    static final int READ_ONLY = 423;
    private static final int BUFFER_BYTES = BlockChecksums.BLOCK_BYTES;
    private static final int MAX_DELETE_REQUEST_BYTES = 4 << 20;

    private final Collection<? extends ChunkVolume> volumes;

    /** @param volumes the local volumes only */
    public ChunkService(Collection<? extends ChunkVolume> volumes) {
        this.volumes = volumes;
    }

    @Override
    public void serve(NodeCall call) throws IOException {
        String[] names = call.path().substring(PATH.length()).split("/", -1);
        try {
            ChunkVolume volume = requireVolume(names[0]);
            if (names.length == 1) {
                serveVolume(call, volume);
            } else {
                serveChunk(call, volume, new ChunkId(names[1]));
            }
        } catch (IllegalArgumentException e) {
            throw new RefusedCall(RefusedCall.BAD_REQUEST, String.valueOf(e.getMessage()));
        } catch (ChunkException e) {
            throw new RefusedCall(switch (e) {
                case ChunkException.NoSuchChunk _ -> RefusedCall.NOT_FOUND;
                case ChunkException.CorruptChunk _ -> CORRUPT;
                case ChunkException.VolumeFull _ -> RefusedCall.INSUFFICIENT_STORAGE;
                case ChunkException.VolumeReadOnly _ -> READ_ONLY;
                case ChunkException.TooManyReads _ -> RefusedCall.BUSY;
                case ChunkException.VolumeFailed _,ChunkException.VolumeLost _,ChunkException.VolumeRefused _ ->
                    RefusedCall.INTERNAL_ERROR;
            }, e.getMessage());
        }
    }

    private ChunkVolume requireVolume(String name) throws RefusedCall {
        VolumeId id = new VolumeId(UUID.fromString(name));
        return volumes.stream().filter(volume -> volume.id().equals(id)).findFirst()
                .orElseThrow(() -> new RefusedCall(RefusedCall.INTERNAL_ERROR, "this node has no volume " + id));
    }

    private static void serveVolume(NodeCall call, ChunkVolume volume) throws ChunkException, IOException {
        if (call.method().equals("POST")) {
            String names = new String(call.body().readNBytes(MAX_DELETE_REQUEST_BYTES), StandardCharsets.US_ASCII);
            volume.delete(names.lines().map(ChunkId::new).toList());
        } else {
            call.respond(200, joinLines(volume.list(call.parameter("after").map(ChunkId::new),
                    Integer.parseInt(call.parameter("limit").orElse("1000"))).stream()
                    .map(ChunkService::formatListEntry)
                    .toList()));
        }
    }

    private static void serveChunk(NodeCall call, ChunkVolume volume, ChunkId chunk) throws ChunkException,
            IOException {
        switch (call.method()) {
            case "PUT" -> write(call, volume, chunk);
            case DESCRIBE_METHOD -> call.respond(200, encode(volume.describe(chunk))
                    .getBytes(StandardCharsets.US_ASCII));
            default -> read(call, volume, chunk);
        }
    }

    private static void write(NodeCall call, ChunkVolume volume, ChunkId chunk) throws ChunkException, IOException {
        try (ChunkWriter writer = call.parameter(COLD_PARAMETER).isPresent()
                ? volume.createCold(chunk)
                : volume.create(chunk);
                InboundBody body = call.body()) {
            ByteBuffer buffer = call.buffer(BUFFER_BYTES);
            while (body.fill(buffer.clear()) > 0) {
                writer.write(buffer.flip());
            }
            writer.seal(decode(call.trailer(DESCRIPTION_TRAILER)
                    .orElseThrow(() -> new IllegalArgumentException("the chunk upload is incomplete"))));
        }
    }

    private static void read(NodeCall call, ChunkVolume volume, ChunkId chunk) throws ChunkException, IOException {
        int from = Integer.parseInt(call.parameter("from").orElse("0"));
        int length = Integer.parseInt(call.parameter("length").orElse("0"));
        // Use the caller's checksums: the chunk's attributes may be corrupt while its data is intact.
        ChunkDigest expected = new ChunkDigest(Integer.parseInt(call.parameter("size").orElse("0")),
                BlockChecksums.fromBytes(call.body().readNBytes(ChunkAttributes.MAX_BYTES)));
        try (ChunkReader reader = volume.open(chunk, expected)) {
            ByteBuffer buffer = call.buffer(Math.min(BUFFER_BYTES, length));
            // Read before starting the response, so that an error can still set the status.
            int at = reader.read(from, length, buffer);
            OutboundBody out = call.respond();
            out.write(buffer.flip());
            while (at < length) {
                int sent = at;
                at += out.write(length - sent, target -> reader.read(from + sent, length - sent, target));
            }
            out.close();
        }
    }

    private static byte[] joinLines(List<String> lines) {
        return lines.stream().map(line -> line + "\n").collect(Collectors.joining()).getBytes(StandardCharsets.UTF_8);
    }

    private static String formatListEntry(StoredChunk chunk) {
        return chunk.id() + " " + chunk.length() + " " + chunk.sealed().toEpochMilli();
    }

    /** Encodes a chunk's description as one line. */
    static String encode(ChunkDescription chunk) {
        Base64.Encoder base64 = Base64.getEncoder();
        return base64.encodeToString(ChunkAttributes.encode(chunk)) + "."
                + base64.encodeToString(chunk.digest().blocks().toBytes());
    }

    static ChunkDescription decode(String line) {
        Optional<byte[][]> parts = Optional.of(Arrays.stream(line.split("[.]", 2)).map(Base64.getDecoder()::decode)
                .toArray(byte[][]::new)).filter(found -> found.length == 2);
        return parts.map(found -> ChunkAttributes.decode(found[0], found[1]))
                .orElseThrow(() -> new IllegalArgumentException("a chunk's description has two parts"));
    }
}
