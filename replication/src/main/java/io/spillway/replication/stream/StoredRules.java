package io.spillway.replication.stream;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.spillway.cluster.api.format.FormatFeature;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.cluster.registry.SyncRecord;
import io.spillway.replication.site.SiteContext;
import io.spillway.replication.status.ReplicationRules;

/** Stores the pair's {@link ReplicationRules}. Only the leader changes them, so its session may cache them. */
public final class StoredRules {
    private static final String ROW = "rules";

    private final SiteContext context;
    private final SyncRecord record;
    private volatile ReplicationRules current;

    public StoredRules(SiteContext context) {
        this.context = context;
        this.record = new SyncRecord(context.directory(), context.namespace());
        this.current = record.find(ROW).map(text -> Cbor.decodeBase64(text, ReplicationRules.class))
                .orElse(ReplicationRules.DEFAULT);
    }

    public ReplicationRules current() {
        return current;
    }

    private boolean canStore() {
        return context.directory().levels().has(FormatFeature.REPLICATION_RULES);
    }

    /** Fails if this site's format level has no place for the rules. */
    public void requireStorable(ReplicationRules rules) throws IOException {
        if (!canStore() && !rules.equals(ReplicationRules.DEFAULT)) {
            throw new IOException("unordered buckets and bandwidth limits need format level 27; first run: spillway"
                    + " cluster upgrade finish");
        }
    }

    public synchronized void change(UnaryOperator<ReplicationRules> change) throws IOException {
        ReplicationRules next = change.apply(current);
        if (!next.equals(current)) {
            requireStorable(next);
            try {
                record.put(ROW, Optional.of(Cbor.encodeBase64(next)));
            } catch (ObjectStoreException e) {
                throw new IOException(e.getMessage(), e);
            }
            current = next;
        }
    }

    /**
     * Orders the buckets that match a pattern, and then lets the named ones off.
     *
     * @throws IOException if one of those does not exist, or if a mistyped name would leave a bucket unordered; nothing
     *     changes then
     */
    public void changeOrder(List<String> strict, List<String> unordered) throws IOException {
        List<String> before = current.unordered();
        Stream<String> ordered = strict.stream()
                .filter(name -> !before.isEmpty() && !name.contains("*") && !before.contains(name));
        for (String name : Stream.concat(ordered, unordered.stream()).toList()) {
            if (context.directory().findContainer(new ContainerName(context.namespace().qualify(name))).isEmpty()) {
                throw new IOException("there is no bucket " + name + "; spillway bucket list shows the names");
            }
        }
        change(rules -> rules.withUnordered(Stream.concat(unordered.stream(), rules.unordered().stream()
                .filter(name -> strict.stream().noneMatch(pattern -> SiteContext.matches(pattern, name)))).toList()));
    }

    /** Returns the rules for the secondary. A site that cannot store any must not replace those of its peer. */
    Optional<ReplicationRules> toAnnounce() {
        return Optional.of(current).filter(_ -> canStore());
    }

    /** Stores the rules that the primary has announced. */
    public void adopt(Optional<ReplicationRules> announced) throws IOException {
        if (announced.isPresent() && canStore()) {
            change(_ -> announced.get());
        }
    }
}
