package io.spillway.cluster.directory.container.location;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

import io.spillway.cluster.api.transition.TransitionState.RemoteObject;

/** Encodes a remote object without field names, for the rows of packs and cohorts. */
public final class RemoteObjectCodec {
    private static final int INITIAL_BUFFER_BYTES = 640;

    private RemoteObjectCodec() {}

    /** Encodes a remote object for the pack table. */
    static byte[] encode(RemoteObject remote) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(INITIAL_BUFFER_BYTES);
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            write(out, remote);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot encode a remote object", e);
        }
        return bytes.toByteArray();
    }

    static RemoteObject decode(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            return read(in);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot decode a remote object", e);
        }
    }

    public static void write(DataOutputStream out, RemoteObject remote) throws IOException {
        out.writeUTF(remote.target());
        out.writeUTF(remote.fingerprint());
        out.writeUTF(remote.bucket());
        out.writeUTF(remote.key());
        writeOptional(out, remote.version());
        writeOptional(out, remote.etag());
        out.writeLong(remote.length());
        out.writeUTF(remote.crc32c());
    }

    public static RemoteObject read(DataInputStream in) throws IOException {
        return new RemoteObject(in.readUTF(), in.readUTF(), in.readUTF(), in.readUTF(), readOptional(in),
                readOptional(in), in.readLong(), in.readUTF());
    }

    public static void writeOptional(DataOutputStream out, Optional<String> text) throws IOException {
        out.writeBoolean(text.isPresent());
        if (text.isPresent()) {
            out.writeUTF(text.get());
        }
    }

    public static Optional<String> readOptional(DataInputStream in) throws IOException {
        return in.readBoolean() ? Optional.of(in.readUTF()) : Optional.empty();
    }
}
