package io.spillway.dashboard;

import java.net.URI;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import gg.jte.generated.precompiled.JteaccessGenerated;
import gg.jte.generated.precompiled.JtebucketGenerated;
import gg.jte.generated.precompiled.JtebucketsGenerated;
import gg.jte.generated.precompiled.JtegoneGenerated;
import gg.jte.generated.precompiled.JteobjectGenerated;
import io.micronaut.core.annotation.Nullable;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.MediaType;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Consumes;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.Produces;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AccessAnswer;
import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.BucketsAnswer;
import io.spillway.admin.ExpiredAnswer;
import io.spillway.admin.HistoryAnswer;
import io.spillway.admin.ListingAnswer;
import io.spillway.admin.PlacementAnswer;
import io.spillway.admin.RecallAnswer;
import io.spillway.admin.TargetAnswer;
import io.spillway.admin.call.ClusterCalls;
import io.spillway.admin.call.ObjectCalls;
import io.spillway.admin.call.RecallCalls;
import io.spillway.admin.call.TargetCalls;
import io.spillway.dashboard.Places.Band;
import io.spillway.dashboard.Places.Part;

/** Where is it, why, and what next? */
@Controller("/objects")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class ObjectPages {
    /** All buckets; {@code find} is a bucket, or one with the beginning of a key behind a slash. */
    @Get
    HttpResponse<String> buckets(HttpRequest<?> request, @Nullable @QueryValue String after,
            @Nullable @QueryValue String find) throws UnreachableException, RefusedException {
        if (find != null && !find.isBlank()) {
            String[] parts = find.strip().split("/", 2);
            return HttpResponse.seeOther(URI.create("/objects/" + AdminClient.encode(parts[0])
                    + (parts.length > 1 ? "?prefix=" + AdminClient.encode(parts[1]) : "")));
        }
        Visit visit = PageAccess.visit(request);
        BucketsAnswer buckets = visit.call(ObjectCalls.buckets(after == null ? Map.of() : Map.of("after", after)));
        return Visit.show(out -> JtebucketsGenerated.render(out, null, visit, buckets));
    }

    /** The objects of a bucket whose keys begin with the prefix. */
    @Get("/{bucket}")
    HttpResponse<String> bucket(HttpRequest<?> request, @PathVariable String bucket,
            @Nullable @QueryValue String prefix, @Nullable @QueryValue String after)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.visit(request);
        Map<String, String> query = new HashMap<>(Map.of("bucket", bucket, "prefix", prefix == null ? "" : prefix));
        if (after != null) {
            query.put("after", after);
        }
        Listing listing = new Listing(bucket, prefix == null ? "" : prefix,
                visit.call(ObjectCalls.list(query)), Places.of(visit));
        return Visit.show(out -> JtebucketGenerated.render(out, null, visit, listing));
    }

    /** Who can reach the bucket, and a form to test a request. */
    @Get("/{bucket}/access")
    HttpResponse<String> access(HttpRequest<?> request, @PathVariable String bucket)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.visit(request);
        Function<String, String> field = name -> request.getParameters().getFirst(name).orElse("");
        AccessAnswer access = visit.call(ObjectCalls.access(bucket, field.apply("key"), field.apply("action"),
                field.apply("as"), field.apply("context").lines().toList()));
        return Visit.show(out -> JteaccessGenerated.render(out, null, visit, access, field));
    }

    /** One object, or a version of it: where its bytes are, why, and what comes next. Of one that is gone, how it comes back. */
    @Get("/{bucket}/object")
    HttpResponse<String> object(HttpRequest<?> request, @PathVariable String bucket, @QueryValue String key,
            @Nullable @QueryValue String version) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.visit(request);
        Map<String, String> query = new HashMap<>(Map.of("bucket", bucket, "key", key));
        if (version != null) {
            query.put("version", version);
        }
        PlacementAnswer placement;
        try {
            placement = visit.call(ObjectCalls.placement(query));
        } catch (RefusedException e) {
            if (e.status() != HttpStatus.NOT_FOUND.getCode()) {
                throw e;
            }
            HistoryAnswer story = visit.call(ObjectCalls.history(query));
            if (!story.tellsOfDeletion()) {
                throw e;
            }
            String s3 = visit.call(ClusterCalls.status()).s3();
            return Visit.show(out -> JtegoneGenerated.render(out, null, visit, new Gone(bucket, key, story, s3)));
        }
        // Asked last, so that it knows of the move that brought the bytes where they are.
        HistoryAnswer history = visit.call(ObjectCalls.history(query));
        List<TargetAnswer> all = List.of(visit.call(TargetCalls.list()));
        Explained object = new Explained(placement, history, version == null, Places.of(all),
                all.stream().filter(target -> !target.state().equals("in service"))
                        .collect(Collectors.toMap(TargetAnswer::name, TargetAnswer::state)));
        return Visit.show(out -> JteobjectGenerated.render(out, null, visit, object));
    }

    @Post("/{bucket}/recall")
    HttpResponse<String> recall(HttpRequest<?> request, @PathVariable String bucket, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        RecallAnswer answer = PageAccess.visit(request)
                .call(RecallCalls.recallObject(bucket, form.getOrDefault("key", "")));
        if (answer.busy() > 0) {
            throw new RefusedException("Another move of this object is under way. Ask again when it is over.", 409);
        }
        return Visit.again();
    }

    /** The browser goes to an address at the S3 port, and saves what comes from there. */
    @Post("/{bucket}/download")
    HttpResponse<String> download(HttpRequest<?> request, @PathVariable String bucket, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        return Visit.go(
                PageAccess.visit(request).call(ObjectCalls.presign(bucket, form.getOrDefault("key", ""), host(request)))
                        .address());
    }

    private static String link(String bucket, String key, String version) {
        return "/objects/" + bucket + "/object?key=" + AdminClient.encode(key) + "&version="
                + AdminClient.encode(version);
    }

    /** By which the browser reaches this machine, without the port. */
    private static String host(HttpRequest<?> request) {
        return String.valueOf(request.getHeaders().get("Host")).replaceFirst(":[0-9]+$", "");
    }

    /** Some objects of a bucket. */
    public record Listing(String bucket, String prefix, ListingAnswer page, Places places) {
        public String link(ListingAnswer.Entry object) {
            return "/objects/" + bucket + "/object?key=" + AdminClient.encode(object.key());
        }

        /** What is known of an object whose whole key was looked for. */
        public String deleted() {
            return "/objects/" + bucket + "/object?key=" + AdminClient.encode(prefix);
        }

        /** The next page; only where there is one. */
        public String next() {
            return "/objects/" + bucket + "?prefix=" + AdminClient.encode(prefix) + "&after="
                    + AdminClient.encode(String.valueOf(page.next()));
        }

        /** What the policy will do, in a few words. */
        public String step(ListingAnswer.Entry object) {
            if (object.moving()) {
                return "is on its way";
            }
            return object.step() == null ? "stays" : object.step() + ", " + due(object);
        }

        private static String due(ListingAnswer.Entry object) {
            return object.due() == null || object.due().isBefore(Instant.now())
                    ? "due now"
                    : Words.when(object.due());
        }
    }

    /**
     * An object that clients do not see any more, and what is known of that.
     *
     * @param s3 where S3 clients reach the appliance
     */
    public record Gone(String bucket, String key, HistoryAnswer history, String s3) {
        /** Whether a rule has hidden it behind a delete marker, or somebody else has. */
        public boolean byRule() {
            return history.deleted() == null
                    || history.expired().stream().anyMatch(ExpiredAnswer.Expired::marked);
        }

        /** The page of a version that is there still. */
        public String link(String version) {
            return ObjectPages.link(bucket, key, version);
        }
    }

    /**
     * An object with its story.
     *
     * @param current whether it is the version that clients get if they name none
     * @param troubles of targets that cannot be relied on now
     */
    public record Explained(PlacementAnswer placement, HistoryAnswer history, boolean current, Places places,
            Map<String, String> troubles) {
        public boolean isLost() {
            return placement.metachunks().stream().anyMatch(PlacementAnswer.Metachunk::lost);
        }

        private static boolean isHere(PlacementAnswer.Metachunk slice) {
            return slice.inline() || !slice.chunks().isEmpty();
        }

        /** Where its metachunks are: targets, or pairs of them. */
        private List<String> pointers() {
            return placement.metachunks().stream().map(PlacementAnswer.Metachunk::remote)
                    .flatMap(Stream::ofNullable).map(PlacementAnswer.Remote::target).distinct().toList();
        }

        /** The targets that hold bytes of it, both of a pair. */
        public List<String> targets() {
            return pointers().stream().flatMap(pointer -> Places.members(pointer).stream()).distinct().toList();
        }

        public boolean isHere() {
            return placement.metachunks().stream().allMatch(Explained::isHere);
        }

        /** Each byte once, here if it is here. */
        public Band band() {
            long here = placement.metachunks().stream().filter(Explained::isHere)
                    .mapToLong(PlacementAnswer.Metachunk::length).sum();
            Stream<Part> there = pointers().stream().map(target -> new Part(target, placement.metachunks().stream()
                    .filter(slice -> !isHere(slice) && slice.remote() != null && slice.remote().target().equals(target))
                    .mapToLong(PlacementAnswer.Metachunk::length).sum()));
            return places.band(Stream.concat(Stream.of(new Part(null, here)), there)
                    .filter(part -> part.bytes() > 0).toList());
        }

        /** Where its bytes are, in a sentence. */
        public String where() {
            if (isLost()) {
                return "Its data was lost with the former node. Upload the object again, or delete it.";
            }
            if (targets().isEmpty()) {
                return "Its data is on local volumes.";
            }
            String there = Words.list(targets());
            HistoryAnswer.Proof proof = history.proof();
            if (proof != null && proof.failed() != null) {
                return "Its copy in " + there + " has failed its last verification: it is " + proof.failed() + "."
                        + (isHere() ? " Its data is still on local volumes." : "");
            }
            // One target of a pair is enough.
            Optional<String> trouble = pointers().stream().map(Places::members).filter(troubles.keySet()::containsAll)
                    .map(List::getFirst).findFirst();
            if (trouble.isPresent() && !isHere()) {
                return "Its data is in " + there + " only, and cannot be read now: " + trouble.get() + " is "
                        + troubles.get(trouble.get()) + ".";
            }
            return isHere()
                    ? "Its data is in " + there + ", and still on local volumes."
                    : "Its data is in " + there + " only. A read fetches it from there.";
        }

        /** Why they are there. */
        public String why() {
            HistoryAnswer.Transition last = history.last();
            if (last == null) {
                return "It has never been moved.";
            }
            String cause = last.rule() == null
                    ? "it was requested"
                    : "of rule \"%s\" of policy %s, version %d".formatted(last.rule(), last.policy(), last.version());
            String move = last.movement().equals("recall")
                    ? "It was to come back"
                    : "It was to go to "
                            + Words.list(Places.members(last.movement().substring("tier to ".length())));
            return switch (last.state()) {
                case "abandoned" -> move + " because " + cause + ". The move was abandoned: " + last.reason() + ".";
                case "recalled" -> "It came back because " + cause + ", at " + Words.when(last.proven() == null
                        ? last.planned()
                        : last.proven()) + ".";
                case "committed", "released" -> "It went there because " + cause + ", at "
                        + Words.when(last.proven() == null ? last.planned() : last.proven()) + ".";
                default -> "It is on its way because " + cause + ".";
            };
        }

        /** What comes next, and what holds it up. */
        public String next() {
            if (history.staysForGood()) {
                return "It was recalled indefinitely, so no rule moves it out or deletes it. A recall with --stay 0s ends that.";
            }
            HistoryAnswer.Outlook outlook = history.outlook();
            if (outlook == null) {
                return "Nothing: no policy governs this bucket.";
            }
            if (history.stays() != null) {
                return "It was recalled, so rules leave it here until " + Words.when(history.stays()) + ".";
            }
            if (outlook.nextRule() == null) {
                return "Nothing: no rule of policy " + outlook.policy() + " will ever apply to it as it is.";
            }
            if (outlook.there()) {
                return outlook.changesStoragePolicy()
                        ? "Nothing: it has the storage policy that rule \"" + outlook.nextRule() + "\" wants."
                        : "Nothing: its data is where rule \"" + outlook.nextRule() + "\" wants it.";
            }
            String due = outlook.nextAt() == null || !outlook.nextAt().isAfter(Instant.now())
                    ? "Now due"
                    : "From " + Words.when(outlook.nextAt()) + " on";
            return due + ": " + outlook.nextAction() + ", by rule \"" + outlook.nextRule() + "\"."
                    + (outlook.waitsFor() == null
                            ? ""
                            : " It waits" + (outlook.waitsUntil() == null
                                    ? ""
                                    : " until " + Words.when(outlook.waitsUntil()) + " at least") + ": "
                                    + outlook.waitsFor() + ".");
        }

        /** What it costs to read its bytes; empty if they are here, or nobody knows. */
        public String price() {
            HistoryAnswer.Cost cost = history.reading();
            return cost == null ? "" : Words.money(cost.amount(), cost.currency(), cost.complete());
        }

        /** Whether asking for its bytes would change anything. */
        public boolean canComeBack() {
            return current && !targets().isEmpty() && !isLost();
        }

        /** The page of another version. */
        public String link(String version) {
            return ObjectPages.link(placement.bucket(), placement.key(), version);
        }
    }
}
