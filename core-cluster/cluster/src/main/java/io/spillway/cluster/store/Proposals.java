package io.spillway.cluster.store;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.cluster.directory.Command;
import io.spillway.cluster.directory.ContainerCommand;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.Outcome;

/** Proposes log commands within a request's deadline, and translates their outcomes. */
final class Proposals {
    /** A proposal gets this long even near the deadline, since most finish sooner. */
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(1);

    private final Directory directory;
    private final InstantSource clock;

    Proposals(Directory directory, InstantSource clock) {
        this.directory = directory;
        this.clock = clock;
    }

    Outcome propose(RequestContext context, Command command) {
        return propose(context, Origin.Way.DIRECT, command);
    }

    Outcome propose(RequestContext context, Origin.Way way, Command command) {
        String by = switch (context.principal()) {
            case Principal.AccountPrincipal client ->
                context.operator().map(Origin.OPERATOR_PREFIX::concat).orElse(client.accessKeyId());
            case Principal.SystemPrincipal(String component) -> component;
        };
        Optional<Origin.Request> request = command instanceof ContainerCommand change
                ? context.client().filter(_ -> directory.isFollowed(change.container()))
                        .map(address -> new Origin.Request(context.requestId(), address))
                : Optional.empty();
        return directory.propose(directory.newOperation(), new Origin(by, way, request), command,
                timeoutFor(context.deadline()));
    }

    private Duration timeoutFor(Instant deadline) {
        Instant now = clock.instant();
        if (deadline.isAfter(now.plus(Directory.PROPOSAL_TIMEOUT))) {
            return Directory.PROPOSAL_TIMEOUT;
        }
        Duration left = Duration.between(now, deadline);
        return left.compareTo(MIN_TIMEOUT) < 0 ? MIN_TIMEOUT : left;
    }

    /** @throws ObjectStoreException.OutcomeUnknown if the proposal timed out */
    Outcome.Applied apply(RequestContext context, Command command, CommandSubject subject) throws ObjectStoreException {
        return requireApplied(propose(context, command), subject);
    }

    static Outcome.Applied requireApplied(Outcome outcome, CommandSubject subject) throws ObjectStoreException {
        return switch (outcome) {
            case Outcome.Applied applied -> applied;
            case Outcome.Refused refused -> throw subject.toException(refused.refusal());
            case Outcome.Unknown unknown -> throw new ObjectStoreException.OutcomeUnknown(
                    "the write to " + subject.container() + subject.key().map(key -> "/" + key).orElse("")
                            + " was not confirmed in time (" + unknown.reason()
                            + "); check whether it succeeded before you retry");
        };
    }

    static Outcome.Written requireWritten(Outcome.Applied applied) {
        if (applied instanceof Outcome.Written written) {
            return written;
        }
        throw new IllegalStateException("the directory answered a write with " + applied);
    }
}
