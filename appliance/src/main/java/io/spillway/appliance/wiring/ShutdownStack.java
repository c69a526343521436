package io.spillway.appliance.wiring;

import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops services in the reverse of their start order. Micronaut's own order of destruction is undefined where beans
 * refer to each other through providers.
 */
final class ShutdownStack implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShutdownStack.class);

    private final Deque<Part> startedParts = new ConcurrentLinkedDeque<>();

    private record Part(String name, AutoCloseable stop) {}

    /** Registers a running service, and returns it. */
    <T extends AutoCloseable> T add(String name, T part) {
        startedParts.push(new Part(name, part));
        return part;
    }

    /** Returns the names in the order of stopping. */
    List<String> names() {
        return startedParts.stream().map(Part::name).toList();
    }

    /** Stops all parts: one that fails to stop does not keep the others from stopping. */
    @Override
    public void close() {
        while (!startedParts.isEmpty()) {
            Part part = startedParts.pop();
            try {
                part.stop().close();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } catch (Exception e) {
                LOG.error("{} did not stop cleanly; acknowledged writes are safe", part.name(), e);
            }
        }
    }
}
