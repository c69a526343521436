package io.spillway.cluster.directory.command;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.imports.DirectPack;
import io.spillway.cluster.api.location.InlineBytes;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectWriter.WriteCondition;
import io.spillway.cluster.api.object.SortedPairs;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Intent.IntentId;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.cluster.directory.BlockCrcs;
import io.spillway.cluster.directory.Command;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.ContainerCommand.Graces;
import io.spillway.cluster.directory.Directory.OperationId;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.ObjectCommand.CommitObject;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.TieringCommand;
import io.spillway.cluster.directory.WriteId;

/**
 * Encodes PUT commits, which make up most of the log, as unnamed fields in record order. CBOR maps would slow a small
 * PUT by several percent. Import and recall batches use the same encoding.
 */
final class CommitCodec {
    static final byte FORMAT_VERSION = 6;
    private static final byte IMPORTS_FORMAT = 7;
    private static final byte RECALLS_FORMAT = 8;
    /** The format of {@link Outcome.Each}, which a bucket's file keeps for an hour. */
    static final byte BATCH_OUTCOME_FORMAT = 9;
    private static final byte PACK_FORMAT = 10;
    private static final byte REPLACING_PACK_FORMAT = 11;
    /** The condition of most imports is encoded once. */
    private static final byte[] IF_ABSENT = Cbor.encode(WriteCondition.IF_ABSENT, WriteCondition.class);
    /** The initial buffer size for one commit, without inline data. */
    private static final int TYPICAL_COMMIT_BYTES = 512;
    private static final HexFormat HEX = HexFormat.of();
    private static final List<Origin.Way> WAYS = List.of(Origin.Way.values());

    private CommitCodec() {}

    private interface Writer<T> {
        void write(DataOutputStream out, T value) throws IOException;
    }

    private interface Reader<T> {
        T read(DataInputStream in) throws IOException;
    }

    /** Returns nothing if the operation's command is written as CBOR. */
    static Optional<byte[]> encode(Operation operation) {
        return switch (operation.command()) {
            case CommitObject commit ->
                Optional.of(encode(operation, FORMAT_VERSION, estimateSize(commit.metachunks()), commit,
                        CommitCodec::writeCommit));
            case ObjectCommand.ImportObjects batch -> Optional.of(encode(operation, IMPORTS_FORMAT,
                    batch.objects().stream().mapToInt(object -> estimateSize(object.commit().metachunks())).sum(),
                    batch,
                    CommitCodec::writeImports));
            case TieringCommand.CommitRecalls batch -> Optional.of(encode(operation, RECALLS_FORMAT,
                    batch.versions().stream().mapToInt(version -> estimateSize(List.of(version.metachunk()))).sum(),
                    batch,
                    CommitCodec::writeRecalls));
            case ObjectCommand.ImportPack pack ->
                Optional.of(encode(operation, pack.replacesObjects() ? REPLACING_PACK_FORMAT : PACK_FORMAT,
                        TYPICAL_COMMIT_BYTES * pack.objects().size(), pack, CommitCodec::writePack));
            case Command _ -> Optional.empty();
        };
    }

    private static int estimateSize(List<Metachunk> metachunks) {
        int size = TYPICAL_COMMIT_BYTES;
        for (Metachunk each : metachunks) {
            size += each.location() instanceof Location.Inline(InlineBytes bytes) ? bytes.length() : 0;
        }
        return size;
    }

    private static <C extends ContainerCommand> byte[] encode(Operation operation, byte format, int size, C command,
            Writer<C> fields) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(size);
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(format);
            out.write(HEX.parseHex(operation.id().value()));
            writeInstant(out, operation.time());
            out.writeLong(operation.lag().orElse(Duration.ZERO).toMillis());
            out.writeLong(operation.ahead().orElse(Duration.ZERO).toMillis());
            out.write(HEX.parseHex(command.container().value()));
            fields.write(out, command);
            Origin origin = operation.origin().orElse(Origin.APPLIANCE);
            out.writeUTF(origin.by());
            out.writeByte(WAYS.indexOf(origin.way()));
            out.writeBoolean(origin.request().isPresent());
            if (origin.request().isPresent()) {
                out.writeUTF(origin.request().get().id());
                out.writeUTF(origin.request().get().address());
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot encode a commit", e);
        }
        return bytes.toByteArray();
    }

    static boolean canDecode(byte format) {
        return format == FORMAT_VERSION || format == IMPORTS_FORMAT || format == RECALLS_FORMAT
                || format == PACK_FORMAT || format == REPLACING_PACK_FORMAT;
    }

    static Operation decode(byte[] bytes, int offset) {
        try (DataInputStream in = new DataInputStream(
                new ByteArrayInputStream(bytes, offset + 1, bytes.length - offset - 1))) {
            OperationId id = new OperationId(readId(in, 16));
            Instant time = readInstant(in);
            Optional<Duration> lag = readDuration(in);
            Optional<Duration> ahead = readDuration(in);
            var container = new ContainerRef(readId(in, 32));
            Command command = switch (bytes[offset]) {
                case IMPORTS_FORMAT -> readImports(in, container);
                case PACK_FORMAT -> readPack(in, container, _ -> WriteCondition.IF_ABSENT);
                case REPLACING_PACK_FORMAT -> readPack(in, container, _ -> readCondition(readBytes(in)));
                case RECALLS_FORMAT -> readRecalls(in, container);
                default -> readCommit(in, container);
            };
            return new Operation(id, time, command, lag, ahead,
                    Optional.of(new Origin(in.readUTF(), WAYS.get(in.readByte()), readRequest(in)))
                            .filter(origin -> !origin.equals(Origin.APPLIANCE)));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot decode a commit", e);
        }
    }

    static byte[] encode(Outcome.Each each) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(TYPICAL_COMMIT_BYTES);
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(BATCH_OUTCOME_FORMAT);
            writeList(out, each.outcomes(), (_, outcome) -> {
                out.writeBoolean(outcome instanceof Outcome.Written);
                if (outcome instanceof Outcome.Written(var version, var modified, var publicId)) {
                    out.write(HEX.parseHex(version.value()));
                    out.writeLong(modified.toEpochMilli());
                    writeOptional(out, publicId, (_, id) -> out.write(HEX.parseHex(id.value())));
                } else {
                    writeBytes(out, Cbor.encode(outcome, Outcome.class));
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException("cannot encode the outcome of a batch", e);
        }
        return bytes.toByteArray();
    }

    static Outcome.Each decodeEach(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes, 1, bytes.length - 1))) {
            return new Outcome.Each(readList(in, _ -> in.readBoolean()
                    ? new Outcome.Written(new VersionId(readId(in, 16)), Instant.ofEpochMilli(in.readLong()),
                            readOptional(in, _ -> new VersionId(readId(in, 16))))
                    : Cbor.decode(readBytes(in), Outcome.class)));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot decode the outcome of a batch", e);
        }
    }

    private static void writeCommit(DataOutputStream out, CommitObject commit) throws IOException {
        out.write(HEX.parseHex(commit.write().value()));
        out.write(HEX.parseHex(commit.version().value()));
        writeHead(out, commit.head());
        writeList(out, commit.metachunks(), CommitCodec::writeMetachunk);
        writeBytes(out, encodeCondition(commit.condition()));
        out.writeLong(commit.graces().remote().toMillis());
    }

    private static CommitObject readCommit(DataInputStream in, ContainerRef container) throws IOException {
        return new CommitObject(container, new WriteId(readId(in, 16)), new VersionId(readId(in, 16)), readHead(in),
                readList(in, CommitCodec::readMetachunk), readCondition(readBytes(in)),
                new Graces(Duration.ofMillis(in.readLong())));
    }

    private static void writeImports(DataOutputStream out, ObjectCommand.ImportObjects batch) throws IOException {
        writeList(out, batch.objects(), (_, object) -> {
            writeCommit(out, object.commit());
            writeInstant(out, object.modified());
            writeOptional(out, object.lastRead(), CommitCodec::writeInstant);
        });
    }

    private static Command readImports(DataInputStream in, ContainerRef container) throws IOException {
        return new ObjectCommand.ImportObjects(container, readList(in, _ -> new ObjectCommand.ImportObject(
                readCommit(in, container), readInstant(in), readOptional(in, CommitCodec::readInstant))));
    }

    private static void writePack(DataOutputStream out, ObjectCommand.ImportPack pack) throws IOException {
        writeBytes(out, Cbor.encode(pack.pack()));
        out.writeLong(pack.filled());
        boolean hasConditions = pack.replacesObjects();
        writeList(out, pack.objects(), (_, object) -> {
            out.write(HEX.parseHex(object.version().value()));
            writeHead(out, object.head());
            writeBytes(out, object.blocks().bytes());
            out.writeLong(object.entry().offset());
            out.writeLong(object.entry().length());
            writeInstant(out, object.modified());
            writeOptional(out, object.lastRead(), CommitCodec::writeInstant);
            if (hasConditions) {
                writeBytes(out, encodeCondition(object.condition()));
            }
        });
        out.writeLong(pack.graces().remote().toMillis());
    }

    private static Command readPack(DataInputStream in, ContainerRef container, Reader<WriteCondition> condition)
            throws IOException {
        return new ObjectCommand.ImportPack(container, Cbor.decode(readBytes(in), DirectPack.Receipt.class),
                in.readLong(),
                readList(in, _ -> new ObjectCommand.PackedObject(new VersionId(readId(in, 16)), readHead(in),
                        new BlockCrcs(readBytes(in)), new PackEntry(in.readLong(), in.readLong()), readInstant(in),
                        readOptional(in, CommitCodec::readInstant), condition.read(in))),
                new Graces(Duration.ofMillis(in.readLong())));
    }

    private static void writeRecalls(DataOutputStream out, TieringCommand.CommitRecalls batch) throws IOException {
        writeList(out, batch.versions(), (_, version) -> {
            out.write(HEX.parseHex(version.intent().value()));
            out.write(HEX.parseHex(version.write().value()));
            writeMetachunk(out, version.metachunk());
        });
        out.writeLong(batch.graces().remote().toMillis());
    }

    private static Command readRecalls(DataInputStream in, ContainerRef container) throws IOException {
        return new TieringCommand.CommitRecalls(container, readList(in, _ -> new TieringCommand.RecalledVersion(
                new IntentId(readId(in, 16)), new WriteId(readId(in, 16)), readMetachunk(in))),
                new Graces(Duration.ofMillis(in.readLong())));
    }

    private static void writeInstant(DataOutputStream out, Instant instant) throws IOException {
        out.writeLong(instant.getEpochSecond());
        out.writeInt(instant.getNano());
    }

    private static Instant readInstant(DataInputStream in) throws IOException {
        return Instant.ofEpochSecond(in.readLong(), in.readInt());
    }

    private static <T> void writeOptional(DataOutputStream out, Optional<T> value, Writer<T> writer)
            throws IOException {
        out.writeBoolean(value.isPresent());
        if (value.isPresent()) {
            writer.write(out, value.get());
        }
    }

    private static <T> Optional<T> readOptional(DataInputStream in, Reader<T> reader) throws IOException {
        return in.readBoolean() ? Optional.of(reader.read(in)) : Optional.empty();
    }

    private static Optional<Origin.Request> readRequest(DataInputStream in) throws IOException {
        return in.readBoolean() ? Optional.of(new Origin.Request(in.readUTF(), in.readUTF())) : Optional.empty();
    }

    private static Optional<Duration> readDuration(DataInputStream in) throws IOException {
        return Optional.of(Duration.ofMillis(in.readLong())).filter(Duration::isPositive);
    }

    private static void writeHead(DataOutputStream out, ObjectHead head) throws IOException {
        out.writeUTF(head.key().value());
        out.writeLong(head.size());
        out.writeUTF(head.etag());
        writeStringMap(out, head.attributes().headers());
        writeStringMap(out, head.attributes().metadata());
        writeStringMap(out, head.tags().pairs());
        writeList(out, head.checksums(), (_, checksum) -> {
            out.writeUTF(checksum.algorithm().name());
            out.writeUTF(checksum.value());
            out.writeUTF(checksum.kind().name());
        });
        out.writeUTF(head.storagePolicy().value());
        writeList(out, head.partSizes(), DataOutputStream::writeLong);
        writeBytes(out, head.lock().equals(ObjectLock.NONE) ? new byte[0] : Cbor.encode(head.lock()));
    }

    private static ObjectHead readHead(DataInputStream in) throws IOException {
        return new ObjectHead(new ObjectKey(in.readUTF()), in.readLong(), in.readUTF(),
                new ObjectAttributes(readStringMap(in), readStringMap(in)), new Tags(readStringMap(in)),
                readList(in, _ -> new Checksum(ChecksumAlgorithm.valueOf(in.readUTF()), in.readUTF(),
                        Checksum.Kind.valueOf(in.readUTF()))),
                new StoragePolicyName(in.readUTF()), readList(in, DataInputStream::readLong), readLock(readBytes(in)));
    }

    private static void writeMetachunk(DataOutputStream out, Metachunk metachunk) throws IOException {
        out.writeInt(metachunk.index());
        out.writeLong(metachunk.offset());
        out.writeLong(metachunk.length());
        writeBytes(out, metachunk.blocks().bytes());
        boolean inline = metachunk.location() instanceof Location.Inline;
        out.writeBoolean(inline);
        writeBytes(out, metachunk.location() instanceof Location.Inline(InlineBytes bytes)
                ? bytes.bytes()
                : Cbor.encode(metachunk.location(), Location.class));
    }

    private static Metachunk readMetachunk(DataInputStream in) throws IOException {
        return new Metachunk(in.readInt(), in.readLong(), in.readLong(), new BlockCrcs(readBytes(in)),
                in.readBoolean()
                        ? new Location.Inline(new InlineBytes(readBytes(in)))
                        : Cbor.decode(readBytes(in), Location.class));
    }

    private static ObjectLock readLock(byte[] bytes) {
        return bytes.length == 0 ? ObjectLock.NONE : Cbor.decode(bytes, ObjectLock.class);
    }

    private static byte[] encodeCondition(WriteCondition condition) {
        return switch (condition) {
            case WriteCondition.Always _ -> new byte[0];
            case WriteCondition.IfAbsent _ -> IF_ABSENT;
            case WriteCondition other -> Cbor.encode(other, WriteCondition.class);
        };
    }

    private static WriteCondition readCondition(byte[] bytes) {
        if (Arrays.equals(bytes, IF_ABSENT)) {
            return WriteCondition.IF_ABSENT;
        }
        return bytes.length == 0 ? WriteCondition.ALWAYS : Cbor.decode(bytes, WriteCondition.class);
    }

    private static void writeStringMap(DataOutputStream out, Map<String, String> texts) throws IOException {
        writeList(out, List.copyOf(texts.entrySet()), (_, text) -> {
            out.writeUTF(text.getKey());
            out.writeUTF(text.getValue());
        });
    }

    private static Map<String, String> readStringMap(DataInputStream in) throws IOException {
        String[] texts = new String[2 * in.readInt()];
        for (int i = 0; i < texts.length; i++) {
            texts[i] = in.readUTF();
        }
        return SortedPairs.of(texts);
    }

    private static <T> void writeList(DataOutputStream out, List<T> list, Writer<T> writer) throws IOException {
        out.writeInt(list.size());
        for (T each : list) {
            writer.write(out, each);
        }
    }

    private static <T> List<T> readList(DataInputStream in, Reader<T> reader) throws IOException {
        List<T> list = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            list.add(reader.read(in));
        }
        return list;
    }

    private static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static byte[] readBytes(DataInputStream in) throws IOException {
        return in.readNBytes(in.readInt());
    }

    private static String readId(DataInputStream in, int length) throws IOException {
        return HEX.formatHex(in.readNBytes(length));
    }
}
