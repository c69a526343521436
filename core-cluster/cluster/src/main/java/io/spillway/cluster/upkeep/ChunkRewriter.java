package io.spillway.cluster.upkeep;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

import io.spillway.cluster.api.location.ErasureCode;
import io.spillway.cluster.api.location.Location;
import io.spillway.cluster.api.location.Location.ChunkReplica;
import io.spillway.cluster.api.location.Location.Fragment;
import io.spillway.cluster.chunk.ChunkDescription;
import io.spillway.cluster.chunk.ChunkDescription.ChunkDigest;
import io.spillway.cluster.chunk.ChunkException;
import io.spillway.cluster.chunk.ChunkReader;
import io.spillway.cluster.chunk.ChunkWriter;
import io.spillway.cluster.conscience.Conscience;
import io.spillway.cluster.erasure.FragmentReader;
import io.spillway.cluster.erasure.StripeBuffers;
import io.spillway.cluster.erasure.StripeEncoder;
import io.spillway.cluster.placement.DataSecurity;

/**
 * Writes the new files of one metachunk from its old ones. Every byte is checked against the directory's checksums on
 * the way.
 */
final class ChunkRewriter implements FragmentReader.Access {
    private final Conscience conscience;
    private final StripeBuffers stripes;
    private final Job job;
    private final RepairGoal goal;
    private final ChunkDescription description;
    private final ByteBuffer buffer;
    private boolean foundDamage;

    /** @param description of the metachunk as a whole */
    ChunkRewriter(Conscience conscience, StripeBuffers stripes, Job job, RepairGoal goal, ChunkDescription description,
            ByteBuffer buffer) {
        this.conscience = conscience;
        this.stripes = stripes;
        this.job = job;
        this.goal = goal;
        this.description = description;
        this.buffer = buffer;
    }

    /** Whether a file that counted as good turned out to be damaged. */
    boolean foundDamage() {
        return foundDamage;
    }

    /** Executes the plan, and returns the durable files that the directory should reference. */
    List<ChunkReplica> executePlan(RepairPlanner.Plan plan) throws ChunkException, InterruptedException {
        if (plan.converts()) {
            List<ChunkReplica> files = rebuild(plan.newFiles());
            verifyParity(files);
            return files;
        }
        List<ChunkReplica> rest = new ArrayList<>();
        for (ChunkReplica to : plan.newFiles()) {
            if (to.fragment().isEmpty() || !moveFragment(to)) {
                rest.add(to);
            }
        }
        List<ChunkReplica> rebuilt = rest.isEmpty() ? rest : rebuild(rest);
        for (int i = 0; i < rest.size(); i++) {
            // A restore does not know the checksums of a parity fragment that was written after its backup, and lost.
            if (!rebuilt.get(i).equals(rest.get(i)) && !rest.get(i).fragment().orElseThrow().checksums().isEmpty()) {
                throw new ChunkException.CorruptChunk(rest.get(i).volume(), rest.get(i).chunk(),
                        "the rebuilt parity differs from the original");
            }
        }
        if (plan.newFiles().isEmpty() && goal.copies().replicas().stream().anyMatch(
                copy -> !plan.files().contains(copy) && (conscience.isGood(copy) || conscience.mayReturn(copy)))) {
            // Verify the remaining replicas first, since the dropped one may be the last intact one.
            for (ChunkReplica staying : goal.good().stream().filter(plan.files()::contains).toList()) {
                verify(staying);
            }
        }
        return plan.files().stream().map(file -> rest.contains(file) ? rebuilt.get(rest.indexOf(file)) : file).toList();
    }

    private void verify(ChunkReplica copy) throws ChunkException, InterruptedException {
        try (ChunkReader reader = open(copy, description.digest())) {
            copyThrottled(reader, description.digest(), _ -> {});
        } catch (ChunkException e) {
            reportFailure(copy, e);
            throw e;
        }
    }

    /** Copies a fragment that still exists, which reads far less than a rebuild. */
    private boolean moveFragment(ChunkReplica to) throws InterruptedException {
        for (ChunkReplica from : goal.good()) {
            if (from.fragment().equals(to.fragment())) {
                ChunkDescription fragment = description.of(to);
                try (ChunkReader reader = open(from, fragment.digest());
                        ChunkWriter writer = conscience.volumeOf(to).createCold(to.chunk())) {
                    copyThrottled(reader, fragment.digest(), writer::write);
                    writer.seal(fragment);
                    return true;
                } catch (ChunkException e) {
                    reportFailure(from, e);
                }
            }
        }
        return false;
    }

    private List<ChunkReplica> rebuild(List<ChunkReplica> targets) throws ChunkException, InterruptedException {
        if (RepairGoal.storedScheme(goal.copies()) instanceof DataSecurity.Erasure(ErasureCode code)) {
            try (ChunkReader reader = new FragmentReader(code, goal.copies().replicas(), description.digest(), stripes,
                    this)) {
                return write(reader, targets);
            }
        }
        ChunkException failure = null;
        for (ChunkReplica from : conscience.nearestFirst(goal.good())) {
            try (ChunkReader reader = open(from, description.digest())) {
                return write(reader, targets);
            } catch (ChunkException e) {
                reportFailure(from, e);
                failure = failure == null || failure.isPermanent() ? e : failure;
            }
        }
        throw Objects.requireNonNull(failure, "a goal has a good copy");
    }

    private List<ChunkReplica> write(ChunkReader reader, List<ChunkReplica> targets)
            throws ChunkException, InterruptedException {
        List<ChunkWriter> writers = new ArrayList<>();
        try {
            for (ChunkReplica to : targets) {
                writers.add(conscience.volumeOf(to).createCold(to.chunk()));
            }
            List<ChunkReplica> files = targets;
            if (targets.getFirst().fragment().isPresent()) {
                files = encode(reader, targets, writers);
            } else {
                copyThrottled(reader, description.digest(), bytes -> {
                    for (ChunkWriter writer : writers) {
                        writer.write(bytes.duplicate());
                    }
                });
            }
            for (int i = 0; i < files.size(); i++) {
                writers.get(i).seal(description.of(files.get(i)));
            }
            return files;
        } finally {
            writers.forEach(ChunkWriter::close);
        }
    }

    private List<ChunkReplica> encode(ChunkReader reader, List<ChunkReplica> targets, List<ChunkWriter> writers)
            throws ChunkException, InterruptedException {
        List<Integer> indexes = targets.stream().map(to -> to.fragment().orElseThrow().index()).toList();
        try (StripeEncoder<ChunkException> encoder = new StripeEncoder<>(
                targets.getFirst().fragment().orElseThrow().code(), stripes, (index, cell) -> {
                    if (indexes.contains(index)) {
                        writers.get(indexes.indexOf(index)).write(cell);
                    }
                })) {
            copyThrottled(reader, description.digest(), encoder::write);
            List<Fragment> fragments = encoder.finish();
            return targets.stream().map(to -> to.asFragment(fragments.get(to.fragment().orElseThrow().index())))
                    .toList();
        }
    }

    /** Before the old files go, reads the new ones back without as many data fragments as the code can lose. */
    private void verifyParity(List<ChunkReplica> files) throws ChunkException, InterruptedException {
        Optional<ErasureCode> code = new Location.Local(files).code();
        if (code.isPresent()) {
            try (ChunkReader reader = new FragmentReader(code.get(), files.subList(code.get().parity(), files.size()),
                    description.digest(), stripes, this)) {
                copyThrottled(reader, description.digest(), _ -> {});
            }
        }
    }

    private interface Sink {
        void write(ByteBuffer bytes) throws ChunkException;
    }

    private void copyThrottled(ChunkReader reader, ChunkDigest digest, Sink sink) throws ChunkException,
            InterruptedException {
        for (int at = 0; at < digest.length();) {
            int read = reader.read(at, digest.length() - at, buffer.clear());
            at += read;
            sink.write(buffer.flip());
            job.throttleBytes(read);
        }
    }

    @Override
    public ChunkReader open(ChunkReplica file, ChunkDigest expected) throws ChunkException {
        return conscience.volumeOf(file).openUncached(file.chunk(), expected);
    }

    @Override
    public boolean isOffline(ChunkReplica file) {
        return !conscience.isReadable(file);
    }

    @Override
    public void reportFailure(ChunkReplica file, ChunkException failure) {
        foundDamage |= failure.isPermanent() && goal.good().contains(file);
    }

    @Override
    public Optional<Duration> slowAfter() {
        return Optional.empty();
    }
}
