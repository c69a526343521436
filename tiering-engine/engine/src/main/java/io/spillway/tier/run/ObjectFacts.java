package io.spillway.tier.run;

import java.util.Map;

import io.spillway.cluster.api.object.FileTimes;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.policy.fact.Facts;

/** The directory's candidate as the policy language knows it. {@link FolderFacts} adds its folders. */
public final class ObjectFacts {
    private ObjectFacts() {}

    public static Facts of(ContainerEntry container, Candidate candidate) {
        Facts facts = Facts.of(container.account().value(), container.name().value(),
                candidate.generation().key().value()).withSize(candidate.generation().length())
                .withCreated(candidate.created()).withTags(candidate.tags().pairs())
                .withLockedUntil(candidate.lockedUntil());
        facts = withMetadata(facts, candidate.metadata());
        facts = candidate.reads().map(facts::withReads).orElse(facts);
        return candidate.lastRead().map(facts::withLastRead).orElse(facts);
    }

    /** The facts with the user metadata, and with the time of the file that a client recorded there. */
    public static Facts withMetadata(Facts facts, Map<String, String> metadata) {
        return facts.withMetadata(metadata).withMtime(FileTimes.mtime(metadata).orElse(null));
    }
}
