package io.spillway.replication.stream;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.Section.Item;
import io.spillway.cluster.directory.Section.LateSlot;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import io.spillway.replication.protocol.Link;
import io.spillway.replication.protocol.Message;
import io.spillway.replication.site.SiteContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches from the former primary the object data that had not arrived at failover. Until then, that site has the only
 * copy.
 */
final class Backfill {
    private static final Logger LOG = LoggerFactory.getLogger(Backfill.class);
    private static final int PAGE_SIZE = 100;

    private final SiteContext site;
    private final DirectoryStream stream;
    private final ChangeReceiver receiver;
    private final Link link;
    private final Duration retryDelay;
    /** The containers with missing objects, each with the time of its next attempt. */
    private final Map<ContainerRef, Instant> nextAttempts = new ConcurrentHashMap<>();

    /** @param retryDelay the delay between attempts; the peer may be able to read an object later */
    Backfill(SiteContext site, ChangeReceiver receiver, Link link, Duration retryDelay) {
        this.site = site;
        this.stream = site.directory().stream();
        this.receiver = receiver;
        this.link = link;
        this.retryDelay = retryDelay;
    }

    /** Checks whether a container has missing objects, after a possible role change. */
    void checkContainer(ContainerRef container) {
        try {
            if (stream.isWriting(container) && stream.replicationState(container).late() > 0) {
                nextAttempts.putIfAbsent(container, Instant.EPOCH);
            } else {
                nextAttempts.remove(container);
            }
        } catch (ObjectStoreException e) {
            // The container's sender reports the failure.
            LOG.debug("cannot check bucket {} for missing objects", container, e);
        }
    }

    List<ContainerRef> due(Instant now) {
        return nextAttempts.entrySet().stream().filter(entry -> entry.getValue().isBefore(now)).map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Fetches those missing objects of a container that the peer has. The peer must have applied the container's last
     * change.
     */
    void fetch(ContainerRef container, Instant now) throws IOException, ObjectStoreException {
        if (nextAttempts.containsKey(container)) {
            nextAttempts.put(container, now.plus(retryDelay));
            Optional<LateSlot> after = Optional.empty();
            List<LateSlot> page = stream.lateSlots(container, after, PAGE_SIZE);
            while (!page.isEmpty()) {
                for (LateSlot slot : page) {
                    fetch(container, slot);
                }
                after = Optional.of(page.getLast());
                page = stream.lateSlots(container, after, PAGE_SIZE);
            }
            checkContainer(container);
        }
    }

    private void fetch(ContainerRef container, LateSlot slot) throws IOException, ObjectStoreException {
        int level = site.directory().levels().current().number();
        Message.Response answer = callPeer(new Message.FetchLateVersion(container, slot.key(), slot.slot(), level));
        if (answer instanceof Message.LateVersion(Optional<Item.Version> lent, Optional<String> keys)
                && lent.isPresent()) {
            if (keys.isPresent()) {
                site.targets().importKeys(keys.get(), _ -> false);
            }
            receiver.receive(container, lent.get(), this::fetchPiece);
        }
    }

    private Message.Bytes fetchPiece(Message.FetchLateBytes wanted) throws IOException {
        if (callPeer(wanted) instanceof Message.Bytes bytes) {
            return bytes;
        }
        throw new IOException("the other site did not send the missing object data");
    }

    private Message.Response callPeer(Message.SiteRequest request) throws IOException {
        Message.Response answer = link.send(request);
        if (answer instanceof Message.Failed(String reason)) {
            throw new IOException("missing objects cannot be fetched from the other site: " + reason);
        }
        return answer;
    }
}
