package io.spillway.functions.trigger;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.change.ChangeFollower;
import io.spillway.cluster.api.change.ChangeLog;
import io.spillway.cluster.api.change.ChangeLog.Change;
import io.spillway.cluster.api.change.Origin;
import io.spillway.cluster.api.event.ObjectEvent;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.functions.api.FunctionException;
import io.spillway.functions.api.Trigger;
import io.spillway.policy.fact.Truth;

/** Selects the changes of a bucket that trigger the current version of a function, and delivers them. */
final class EventSelector implements ChangeFollower.Receiver<FunctionEvent> {
    private final Delivery delivery;
    private final ContainerName bucket;
    private final String ownWrites;
    private final List<Rule> rules = new ArrayList<>();
    private List<Trigger> triggers = List.of();

    private record Rule(List<ObjectEvent> events, String prefix, TriggerFilter filter) {}

    EventSelector(Delivery delivery, ContainerName bucket) {
        this.delivery = delivery;
        this.bucket = bucket;
        ownWrites = Origin.FUNCTION_PREFIX + delivery.function().id().name() + ":";
    }

    @Override
    public void refresh() {
        if (triggers.equals(delivery.triggers())) {
            return;
        }
        triggers = delivery.triggers();
        rules.clear();
        for (Trigger trigger : triggers) {
            if (trigger instanceof Trigger.Event on && on.bucket().equals(bucket)) {
                try {
                    rules.add(new Rule(ObjectEvent.matching(on.event()), on.prefix(),
                            TriggerFilter.compile(on.filter())));
                } catch (FunctionException e) {
                    throw new IllegalStateException("a deployed filter does not compile: " + e.getMessage(), e);
                }
            }
        }
    }

    @Override
    public ChangeFollower.Verdict attempt(FunctionEvent event, int failures) throws InterruptedException {
        return delivery.attempt(event, failures);
    }

    /** A change causes one event, however many triggers match it. */
    @Override
    public Optional<FunctionEvent> select(Change change) throws ObjectStoreException {
        Optional<ObjectEvent> kind = change.event()
                // Restores are recorded only where a notification rule asks for them.
                .filter(event -> event != ObjectEvent.RESTORING && event != ObjectEvent.RESTORED);
        String origin = change.origin().by();
        if (kind.isEmpty() || change.slot().isEmpty() || origin.startsWith(ownWrites)) {
            return Optional.empty();
        }
        ChangeLog.Slot slot = change.slot().get();
        int depth = origin.startsWith(Origin.FUNCTION_PREFIX)
                ? Integer.parseInt(origin.substring(origin.lastIndexOf(':') + 1))
                : 0;
        var event = new FunctionEvent(kind.get().eventName(), change.time().toEpochMilli(), change.container().value(),
                slot.key().value(), slot.version().value(), slot.size(), depth);
        for (Rule rule : rules) {
            if (rule.events.contains(kind.get()) && event.key().startsWith(rule.prefix)) {
                Truth truth = rule.filter.test(change.container(), slot.key(), slot.size());
                if (truth == Truth.TRUE || (truth == Truth.UNKNOWN && !event.removes()
                        && delivery.version(event).filter(object -> rule.filter.matches(change.container(), object))
                                .isPresent())) {
                    return Optional.of(event);
                }
            }
        }
        return Optional.empty();
    }
}
