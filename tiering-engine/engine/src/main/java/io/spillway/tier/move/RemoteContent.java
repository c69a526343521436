package io.spillway.tier.move;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudReader.CloudContent;
import io.spillway.cloud.api.CloudReader.ReadRange;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cluster.api.transition.TransitionState.PackEntry;
import io.spillway.line.BulkInput;
import io.spillway.tier.pack.PackContent;
import io.spillway.tier.pack.PackLayout;
import io.spillway.tier.pack.PackReader;
import io.spillway.tier.targets.RemotePack;
import io.spillway.tier.targets.Target;
import org.jspecify.annotations.Nullable;

/** Reads a version's bytes from its remote object. The caller verifies them against the directory. */
record RemoteContent(Target target, ExactRef ref, List<PackEntry> entries) implements PackContent {
    /** Reads a pack's layout from the target. */
    static PackLayout readLayout(Target target, ExactRef ref, long length) throws CloudException, IOException {
        PackReader reader = PackReader.open(new RemotePack(target, ref, length));
        return PackLayout.of(reader.entries().stream().map(PackLayout.Entry::identity).toList());
    }

    @Override
    public InputStream open(long offset) {
        int entry = 0;
        long position = offset;
        while (entry < entries.size() - 1 && position >= entries.get(entry).length()) {
            position -= entries.get(entry).length();
            entry++;
        }
        return new Stream(entry, position);
    }

    /** Concatenates the metachunks. */
    private final class Stream extends BulkInput {
        private int entry;
        /** The offset in the current metachunk's stored bytes. */
        private long position;
        private @Nullable CloudContent content;

        private Stream(int entry, long position) {
            this.entry = entry;
            this.position = position;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            Objects.checkFromIndexSize(offset, length, into.length);
            while (entry < entries.size() && position == entries.get(entry).length()) {
                close();
                entry++;
                position = 0;
            }
            if (length == 0 || entry == entries.size()) {
                return length == 0 ? 0 : -1;
            }
            try {
                int read = ensureOpen().read(ByteBuffer.wrap(into, offset, length));
                if (read < 0) {
                    throw new IOException("the object " + ref.key() + " ends early");
                }
                position += read;
                return read;
            } catch (CloudException e) {
                throw new IOException(e.getMessage(), e);
            }
        }

        private CloudContent ensureOpen() throws CloudException {
            CloudContent open = content;
            if (open == null) {
                PackEntry at = entries.get(entry);
                open = target.reader().open(ref.ref(), at, new ReadRange.Part(position, at.length() - position));
                content = open;
            }
            return open;
        }

        @Override
        public void close() {
            if (content != null) {
                content.close();
                content = null;
            }
        }
    }
}
