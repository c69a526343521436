package io.spillway.cluster.directory.container;

import java.util.OptionalLong;

/**
 * A container's pending background work, as stored in the group's work index.
 *
 * @param oldestDue when the oldest garbage note is due, in milliseconds; empty without garbage
 * @param uncounted whether the namespace's usage count is out of date
 * @param unread whether a follower has unread changes
 * @param lifecycle whether it has lifecycle rules, which run daily
 */
public record ContainerWork(long openIntents, long garbageNotes, OptionalLong oldestDue, long openUploads,
        long partBytes, boolean uncounted, boolean unread, boolean lifecycle, boolean closed, boolean dropped) {}
