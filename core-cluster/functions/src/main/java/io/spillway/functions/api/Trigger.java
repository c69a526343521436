package io.spillway.functions.api;

import io.spillway.cluster.api.name.ContainerName;

/** When a function runs. A filter is a CEL expression; an empty one matches everything. */
public sealed interface Trigger {
    /** After a change. {@code event} is a name of S3's notifications, such as {@code s3:ObjectCreated:*}. */
    record Event(String event, ContainerName bucket, String prefix, String filter) implements Trigger {}

    /** At the times of a cron expression, in UTC. */
    record Schedule(String cron) implements Trigger {}

    /** During a GET: the client receives the function's output. */
    record Get(ContainerName bucket, String prefix, String filter) implements Trigger {}

    /** During a PUT: the function accepts, replaces or rejects the body. */
    record Put(ContainerName bucket, String prefix, String filter) implements Trigger {}
}
