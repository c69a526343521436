package io.spillway.transfer.bucket;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.encryption.CipherFormat;
import io.spillway.cluster.api.imports.DirectObject;
import io.spillway.cluster.api.imports.DirectPack;
import io.spillway.cluster.api.imports.ObjectImports;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectWriter.PutRequest;
import io.spillway.cluster.api.object.SourceHistory;
import io.spillway.cluster.api.transition.AgeClass;
import io.spillway.line.meter.Wait;
import io.spillway.line.meter.Work;
import io.spillway.policy.Policy;
import io.spillway.policy.Policy.PolicyVersion;
import io.spillway.policy.Rule;
import io.spillway.policy.fact.Facts;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Transfer;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;

/**
 * Writes files that a rule would tier on arrival straight into packs. Files that a pack does not take, for whatever
 * reason, are stored locally as usual, and the policy's next run moves them. An offload gives each of them a pack of
 * its own instead.
 */
public record DirectImport(TransferRequest request, Forecast forecast, BucketWriter writer, DirectTargets targets) {
    /** Fewer files do not justify partly filled packs and a metadata backup. */
    static final int MIN_OBJECTS = 1000;

    /** A new or changed file. */
    public interface Source {
        ObjectKey key();

        long bytes();

        Instant modified();

        Facts facts();

        /** Returns the move for which an offload has selected the file. */
        Optional<Tally.Effect> offloadMove();

        void assignTo(PacksAhead.Upload upload);

        /** Adds the file to the batch, or leaves it out if it cannot be read. */
        void addToPack(ObjectImports.Batch batch) throws TransferException.NoSpace, ObjectStoreException;
    }

    /** Files that one rule moves, in the order of their keys. */
    public record Group(Tally.Effect move, List<Source> files) {}

    /** Returns the moves of a plan that have enough files. */
    private static List<Tally.Effect> largeMoves(Tally plan) {
        return plan.effects().entrySet().stream()
                .filter(effect -> !effect.getKey().expires() && effect.getValue().objects() >= MIN_OBJECTS)
                .map(Map.Entry::getKey).toList();
    }

    /** Returns the moves of a plan that can skip the local disks now. */
    public Map<Tally.Effect, DirectTargets.PackSize> findMoves(Tally plan) {
        Map<Tally.Effect, DirectTargets.PackSize> moves = new LinkedHashMap<>();
        if (request.offload().isPresent()) {
            plan.effects().keySet().stream().filter(move -> !move.expires()).forEach(move -> targets
                    .packSize(request, forecast.policies().getFirst(), move).ifPresent(size -> moves.put(move, size)));
        } else if (forecast.policies().size() == 1 && !forecast.locks().hasDefault()) {
            PolicyVersion version = forecast.policies().getFirst();
            largeMoves(plan).stream().filter(move -> allowsDirectImport(version.policy(), move)).forEach(
                    move -> targets.packSize(request, version, move).ifPresent(size -> moves.put(move, size)));
        }
        return moves;
    }

    /** Whether a file alone decides the move, and the policy wants no local copy of it, not even for a while. */
    static boolean allowsDirectImport(Policy policy, Tally.Effect move) {
        return !policy.retains() && !policy.needsFullScans() && policy.budget().limits().isEmpty()
                && policy.protect().target().or(move::target).equals(move.target())
                && policy.rules().stream().anyMatch(rule -> rule.name().equals(move.rule()) && rule.pressure() == null
                        && rule.then() instanceof Rule.Action.Tier tier && tier.keepLocal().isZero());
    }

    public List<Transfer.Notice> describePlan(Tally plan) {
        return findMoves(plan).keySet().stream()
                .map(move -> new Transfer.Notice("Small files that are due go straight to target "
                        + move.target().orElseThrow() + ", at the speed of its connection and without a local copy."
                        + " To store them locally first, pause policy " + move.policy() + ".", false))
                .distinct().toList();
    }

    /** Cuts the files that are due into packs. Files of a similar age share a pack, because they expire together. */
    public List<Group> group(List<? extends Source> files, Map<Tally.Effect, DirectTargets.PackSize> moves) {
        Instant now = forecast.clock().instant();
        Map<Tally.Effect, List<Source>> due = new HashMap<>();
        for (Source file : files) {
            (request.offload().isPresent() ? file.offloadMove() : forecast.effectOf(file.facts()))
                    .ifPresent(move -> due.computeIfAbsent(move, _ -> new ArrayList<>())
                            .add(file));
        }
        List<Group> groups = new ArrayList<>();
        moves.forEach((move, size) -> splitIntoPacks(due.getOrDefault(move, List.of()), size, now)
                .forEach(pack -> groups.add(new Group(move, pack))));
        return groups;
    }

    static List<List<Source>> splitIntoPacks(List<Source> files, DirectTargets.PackSize size, Instant now) {
        List<List<Source>> packs = new ArrayList<>();
        long bytesLeft = -1;
        for (Source file : files.stream().filter(file -> file.bytes() < size.bytes())
                .sorted(Comparator.comparingInt(file -> AgeClass.between(file.modified(), now))).toList()) {
            if (file.bytes() > bytesLeft || packs.getLast().size() == size.objects()
                    || isWorthClosing(packs.getLast(), bytesLeft, size) && AgeClass.between(file.modified(),
                            now) != AgeClass.between(packs.getLast().getLast().modified(), now)) {
                packs.add(new ArrayList<>());
                bytesLeft = size.bytes();
            }
            packs.getLast().add(file);
            bytesLeft -= file.bytes();
        }
        packs.forEach(pack -> pack.sort(Comparator.comparing(file -> file.key().value())));
        return packs;
    }

    /** Each pack costs requests, so one that is less than a quarter full also takes files of the next age class. */
    private static boolean isWorthClosing(List<Source> pack, long bytesLeft, DirectTargets.PackSize size) {
        return pack.size() >= size.objects() / 4 || size.bytes() - bytesLeft >= size.bytes() / 4;
    }

    /** Sends one file of an offload as a pack of its own. */
    public void uploadAlone(Tally.Effect move, BucketWriter.Write write, PutRequest put, SourceHistory history,
            ObjectSource source,
            DirectObject.Content again) throws TransferException, ObjectStoreException, IOException {
        long bytes = source.length().orElseThrow();
        try (DirectObject target = ((OffloadTargets) targets).openObject(request, forecast.policies().getFirst(), move,
                bytes)) {
            write.putRemote(put, history, source, again, target);
        }
        targets.count(move, new Tally.Amount(1, bytes));
    }

    /** Sends one pack, and returns the keys that are committed. */
    public Set<ObjectKey> uploadPack(Group group) throws TransferException, ObjectStoreException {
        long bytes = group.files.stream().mapToLong(file -> CipherFormat.GCM.storedLength(file.bytes())).sum();
        Optional<DirectPack> opened = targets.open(request, forecast.policies().getFirst(), group.move, bytes);
        if (opened.isEmpty()) {
            return Set.of();
        }
        try (DirectPack pack = opened.get(); ObjectImports.Batch batch = writer.beginPack(pack)) {
            for (Source file : group.files) {
                file.addToPack(batch);
            }
            Set<ObjectKey> stored;
            try (var _ = Work.waitFor(Wait.LINE)) {
                stored = batch.commit();
            }
            targets.count(group.move, new Tally.Amount(stored.size(),
                    group.files.stream().filter(file -> stored.contains(file.key())).mapToLong(Source::bytes).sum()));
            return stored;
        } catch (IOException e) {
            throw new TransferException.Unreachable(
                    "a temporary file cannot be closed (" + e.getMessage() + "); check the disk of the data directory");
        }
    }
}
