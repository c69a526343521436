package io.spillway.functions.trigger;

import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Map;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.functions.api.FunctionException;
import io.spillway.functions.api.Trigger;

/** Triggers as the command line and the REST API write them, such as {@code created:photos/raw/}. */
public final class Triggers {
    private static final Map<String, String> EVENTS = Map.of("created", "s3:ObjectCreated:*", "removed",
            "s3:ObjectRemoved:*", "expired", "s3:LifecycleExpiration:*", "tagged", "s3:ObjectTagging:*", "tiered",
            "s3:LifecycleTransition", "recalled", "s3:ObjectRestore:Completed");
    /** The limit fits a bucket name and the longest key. */
    static final int MAX_LENGTH = 1100;

    private Triggers() {}

    /** Parses a trigger and checks its filter, which may be empty. A schedule ignores the filter. */
    public static Trigger parse(String on, String filter) throws FunctionException {
        if (on.length() > MAX_LENGTH) {
            throw new FunctionException("the trigger is longer than " + MAX_LENGTH + " characters; shorten it");
        }
        String kind = on.substring(0, Math.max(0, on.indexOf(':')));
        String subject = on.substring(on.indexOf(':') + 1);
        if (kind.equals("schedule")) {
            ExecutionTime _ = cron(subject);
            return new Trigger.Schedule(subject.strip());
        }
        String event = EVENTS.get(kind);
        if (event == null && !kind.equals("get") && !kind.equals("put")) {
            throw new FunctionException("\"" + on + "\" is not a trigger; use schedule:CRON, or KIND:BUCKET[/PREFIX]"
                    + " with created, removed, expired, tagged, tiered, recalled, get or put");
        }
        String[] path = subject.split("/", 2);
        if (!ContainerName.isLegal(path[0])) {
            throw new FunctionException("\"" + path[0] + "\" is not a bucket name; use " + kind + ":BUCKET[/PREFIX]");
        }
        TriggerFilter _ = TriggerFilter.compile(filter);
        var bucket = new ContainerName(path[0]);
        String prefix = path.length > 1 ? path[1] : "";
        if (event != null) {
            return new Trigger.Event(event, bucket, prefix, filter);
        }
        return kind.equals("get") ? new Trigger.Get(bucket, prefix, filter) : new Trigger.Put(bucket, prefix, filter);
    }

    static ExecutionTime cron(String text) throws FunctionException {
        try {
            var parser = new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX));
            ExecutionTime times = ExecutionTime.forCron(parser.parse(text));
            if (times.nextExecution(ZonedDateTime.now(ZoneOffset.UTC)).isEmpty()) {
                throw new FunctionException("the schedule \"" + text + "\" never runs; correct its day or month");
            }
            return times;
        } catch (RuntimeException e) {
            throw new FunctionException("\"" + text + "\" is not a cron expression (" + e.getMessage()
                    + "); give minute, hour, day, month and weekday in UTC, as in \"0 3 * * *\"");
        }
    }
}
