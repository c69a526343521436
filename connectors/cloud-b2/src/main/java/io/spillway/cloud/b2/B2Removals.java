package io.spillway.cloud.b2;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.CloudRef.ExactRef;
import io.spillway.cloud.api.CloudRemover.Removal;
import io.spillway.cloud.api.Generation;
import io.spillway.line.Parallel;
import org.jspecify.annotations.Nullable;

/** Deletes versions by file ID. B2 deletes one per request, free of charge, so requests run concurrently. */
final class B2Removals {
    private static final int THREADS = 8;

    private final B2BucketContext context;

    B2Removals(B2BucketContext context) {
        this.context = context;
    }

    List<Removal> delete(List<ExactRef> refs) throws CloudException {
        if (refs.isEmpty()) {
            return List.of();
        }
        // A missing file counts as deleted only if the bucket exists.
        context.bucketId();
        Batch batch = new Batch();
        if (refs.size() == 1) {
            return List.of(batch.delete(refs.getFirst()));
        }
        List<Future<Removal>> outcomes = Parallel.runAll(refs, THREADS,
                Thread.ofVirtual().name("b2-delete-", 0).factory(), batch::delete);
        List<Removal> removals = new ArrayList<>();
        for (int i = 0; i < refs.size(); i++) {
            removals.add(resultOf(refs.get(i), outcomes.get(i)));
        }
        return List.copyOf(removals);
    }

    /** Once the thread is interrupted, the pool ends without what it has not begun. */
    private static Removal resultOf(ExactRef ref, Future<Removal> removal) {
        return switch (removal.state()) {
            case SUCCESS -> removal.resultNow();
            case FAILED -> throw new IllegalStateException("a removal answers, whatever becomes of it",
                    removal.exceptionNow());
            case RUNNING, CANCELLED -> new Removal.Failed(ref,
                    new CloudException.Unavailable("removing \"" + ref.key() + "\": interrupted", Duration.ZERO));
        };
    }

    /** Fails the rest of a batch once the application key is denied, because each denial costs a new token. */
    private final class Batch {
        private final AtomicReference<CloudException.@Nullable AccessDenied> denied = new AtomicReference<>();

        private Removal delete(ExactRef ref) {
            return switch (ref.generation()) {
                case Generation.Version version -> delete(ref, version.id());
                case Generation.Tagged _ -> new Removal.Failed(ref, new CloudException.Refused(
                        context.describeOperation("removing", ref.key()),
                        "the bucket keeps versions; name one by its file id"));
            };
        }

        private Removal delete(ExactRef ref, String id) {
            CloudException.AccessDenied before = denied.get();
            if (before != null) {
                return new Removal.Failed(ref, before);
            }
            try {
                context.call(context.describeOperation("removing", ref.key()), B2Exceptions.Effect.VISIBLE, () -> {
                    context.client().deleteFileVersion(context.fileName(ref.key()), id);
                    return id;
                });
                return new Removal.Gone(ref);
            } catch (CloudException.AccessDenied e) {
                if (B2Exceptions.isDeniedForKey(e)) {
                    denied.set(e);
                }
                return new Removal.Failed(ref, e);
            } catch (CloudException e) {
                return B2Exceptions.isAbsent(e) ? new Removal.Gone(ref) : new Removal.Failed(ref, e);
            }
        }
    }
}
