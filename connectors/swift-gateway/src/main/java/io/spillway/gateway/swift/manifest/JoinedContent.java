package io.spillway.gateway.swift.manifest;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectContent.ByteRange;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import org.jspecify.annotations.Nullable;
/** Content made of pieces, which are opened one at a time as the reader reaches them. */
public final class JoinedContent implements ObjectContent {
    private final ObjectStat stat;
    private final Pieces pieces;
    private final Runnable release;
    private @Nullable Iterator<Piece> remainingPieces;
    private @Nullable ObjectContent open;
    private ByteBuffer literal = ByteBuffer.allocate(0);
    private boolean closed;
    private long skip;
    private long unopened;

    public sealed interface Piece {}

    public record Literal(ByteBuffer bytes) implements Piece {}

    public record Slice(Opener object, ByteRange range) implements Piece {}

    public interface Opener {
        ObjectContent open() throws ObjectStoreException;
    }

    /** Called at the first read, so that HEAD reads no manifest. */
    public interface Pieces {
        List<Piece> load() throws IOException, ObjectStoreException;
    }

    /** @param release runs once, when this content is closed */
    public JoinedContent(Runnable release, ObjectStat stat, long size, Pieces pieces) {
        this.release = release;
        this.stat = stat;
        this.pieces = pieces;
        this.unopened = size;
    }

    public static long length(Piece piece) {
        return switch (piece) {
            case Literal text -> text.bytes().remaining();
            case Slice slice -> slice.range().length();
        };
    }

    @Override
    public ObjectStat stat() {
        return stat;
    }

    @Override
    public void select(ByteRange range) {
        if (range.end() > stat.size()) {
            throw new IllegalArgumentException(range + " is outside " + stat.ref());
        }
        skip = range.offset();
        unopened = range.length();
    }

    @Override
    public int read(ByteBuffer target) throws IOException, ObjectStoreException {
        while (!literal.hasRemaining()) {
            int count = open == null ? -1 : open.read(target);
            if (count >= 0 || unopened == 0) {
                return count;
            }
            advance();
        }
        int count = Math.min(literal.remaining(), target.remaining());
        target.put(literal.slice(literal.position(), count));
        literal.position(literal.position() + count);
        return count;
    }

    private void advance() throws IOException, ObjectStoreException {
        closePiece();
        if (remainingPieces == null) {
            remainingPieces = pieces.load().iterator();
        }
        Piece piece = remainingPieces.next();
        while (skip >= length(piece)) {
            skip -= length(piece);
            piece = remainingPieces.next();
        }
        long length = Math.min(unopened, length(piece) - skip);
        switch (piece) {
            case Literal text -> literal = text.bytes().slice((int) skip, (int) length);
            case Slice slice -> {
                open = slice.object().open();
                open.select(new ByteRange(slice.range().offset() + skip, length));
            }
        }
        skip = 0;
        unopened -= length;
    }

    @Override
    public Optional<VerifiedRegion> nextFileRegion() throws ObjectStoreException {
        return open == null ? Optional.empty() : open.nextFileRegion();
    }

    private void closePiece() {
        if (open != null) {
            open.close();
            open = null;
        }
    }

    @Override
    public void close() {
        closePiece();
        if (!closed) {
            closed = true;
            release.run();
        }
    }
}
