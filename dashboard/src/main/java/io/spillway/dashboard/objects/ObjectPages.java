package io.spillway.dashboard.objects;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import gg.jte.generated.precompiled.objects.JteaccessGenerated;
import gg.jte.generated.precompiled.objects.JtegoneGenerated;
import gg.jte.generated.precompiled.objects.JteobjectGenerated;
import gg.jte.generated.precompiled.objects.JtetenantObjectGenerated;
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
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.ExpiredAnswer;
import io.spillway.admin.FolderAnswer;
import io.spillway.admin.HistoryAnswer;
import io.spillway.admin.PlacementAnswer;
import io.spillway.admin.ProtectionAnswer;
import io.spillway.admin.RecallAnswer;
import io.spillway.admin.TargetAnswer;
import io.spillway.admin.TargetState;
import io.spillway.admin.call.ObjectCalls;
import io.spillway.admin.call.ProtectionCalls;
import io.spillway.admin.call.RecallCalls;
import io.spillway.admin.call.S3Calls;
import io.spillway.admin.call.TargetCalls;
import io.spillway.dashboard.PageAccess;
import io.spillway.dashboard.Places;
import io.spillway.dashboard.Places.Band;
import io.spillway.dashboard.Places.Part;
import io.spillway.dashboard.Visit;
import io.spillway.dashboard.Words;

/** Serves the pages that explain an object's location, history and permissions. */
@Controller("/objects")
@ExecuteOn(TaskExecutors.BLOCKING)
@Produces(Visit.HTML_MEDIA_TYPE)
@Consumes(MediaType.APPLICATION_FORM_URLENCODED)
public class ObjectPages {

    /** Shows who can access the bucket, and a form to test a request. */
    @Get("/{bucket}/access")
    HttpResponse<String> explainAccess(HttpRequest<?> request, @PathVariable String bucket)
            throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        Function<String, String> field = name -> request.getParameters().getFirst(name).orElse("");
        AccessAnswer access = visit.call(ObjectCalls.access(bucket, field.apply("key"), field.apply("action"),
                field.apply("as"), field.apply("context").lines().toList()));
        return Visit.renderHtml(out -> JteaccessGenerated.render(out, null, visit, access, field));
    }

    /** Shows a version's location, its cause and the next action. For a deleted object, shows how to restore it. */
    @Get("/{bucket}/object")
    @PageAccess.ForTenants
    HttpResponse<String> object(HttpRequest<?> request, @PathVariable String bucket, @QueryValue String key,
            @Nullable @QueryValue String version) throws UnreachableException, RefusedException {
        Visit visit = PageAccess.currentVisit(request);
        ContentPages.allowContent(request);
        if (visit.isTenant()) {
            return forTenant(visit, new ObjectLink(bucket, key, version == null ? "" : version));
        }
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
            Optional<Instant> since = story.tellsOfDeletion() || version != null
                    ? Optional.empty()
                    : Optional.ofNullable(visit.call(ProtectionCalls.show(bucket)).history())
                            .map(ProtectionAnswer.History::since);
            if (!story.tellsOfDeletion() && since.isEmpty()) {
                throw e;
            }
            return Visit.renderHtml(
                    out -> JtegoneGenerated.render(out, null, visit, new Gone(bucket, key, story, since)));
        }
        // The history is fetched last, so that it includes the move that produced this placement.
        HistoryAnswer history = visit.call(ObjectCalls.history(query));
        List<TargetAnswer> all = List.of(visit.call(TargetCalls.list()));
        Explained object = new Explained(placement, history, version == null, Places.of(all),
                all.stream().filter(target -> target.state() != TargetState.IN_SERVICE)
                        .collect(Collectors.toMap(TargetAnswer::name, TargetAnswer::describeState)));
        Deletion deletion = Deletion.of(visit, bucket, key);
        return Visit.renderHtml(out -> JteobjectGenerated.render(out, null, visit, object, deletion));
    }

    /** Shows what S3 listings tell the tenant, and nothing about tiering. */
    private static HttpResponse<String> forTenant(Visit visit, ObjectLink link)
            throws UnreachableException, RefusedException {
        List<FolderAnswer.FolderEntry> versions = listEntriesOfKey(visit, link, "versions");
        List<FolderAnswer.FolderEntry> known = versions.isEmpty() ? listEntriesOfKey(visit, link, "folder") : versions;
        Deletion deletion = Deletion.of(visit, link.bucket(), link.key());
        return Visit.renderHtml(out -> JtetenantObjectGenerated.render(out, null, visit, link, known, deletion));
    }

    private static List<FolderAnswer.FolderEntry> listEntriesOfKey(Visit visit, ObjectLink link, String view)
            throws UnreachableException, RefusedException {
        try {
            return visit.call(S3Calls.list(Map.of("bucket", link.bucket(), "prefix", link.key(), "view", view)))
                    .objects().stream().filter(entry -> entry.key().equals(link.key())).toList();
        } catch (RefusedException e) {
            if (e.status() != HttpStatus.FORBIDDEN.getCode()) {
                throw e;
            }
            return List.of();
        }
    }

    @Post("/{bucket}/recall")
    HttpResponse<String> recall(HttpRequest<?> request, @PathVariable String bucket, @Body Map<String, String> form)
            throws UnreachableException, RefusedException {
        RecallAnswer answer = PageAccess.currentVisit(request)
                .call(RecallCalls.recallObject(bucket, form.getOrDefault("key", "")));
        if (answer.busy() > 0) {
            throw new RefusedException("Another move of this object is in progress. Try again when it has finished.",
                    409);
        }
        return Visit.reloadPage();
    }

    private static String link(String bucket, String key, String version) {
        return new ObjectLink(bucket, key, version).urlFor("object");
    }

    /**
     * The view model of a deleted object.
     *
     * @param historySince the start of the bucket's history, if only that can have the object
     */
    public record Gone(String bucket, String key, HistoryAnswer history, Optional<Instant> historySince) {
        /** Returns whether a rule deleted the object, as opposed to a client. */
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
     * The view model of an object.
     *
     * @param current whether this is the current version
     * @param troubles the state of each target that is not in service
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
        private List<String> remoteLocations() {
            return placement.metachunks().stream().map(PlacementAnswer.Metachunk::remote)
                    .flatMap(Stream::ofNullable).map(PlacementAnswer.Remote::target).distinct().toList();
        }

        /** Returns the targets that hold the object's data, including both mirrors of a pair. */
        public List<String> targets() {
            return remoteLocations().stream().flatMap(pointer -> Places.pairMembers(pointer).stream()).distinct()
                    .toList();
        }

        public boolean isHere() {
            return placement.metachunks().stream().allMatch(Explained::isHere);
        }

        /** Splits the object's bytes by location, counting data that is also local as local. */
        public Band band() {
            if (isLost()) {
                return places.band(List.of(new Part(Places.LOST, placement.size())));
            }
            long here = placement.metachunks().stream().filter(Explained::isHere)
                    .mapToLong(PlacementAnswer.Metachunk::length).sum();
            Stream<Part> there = remoteLocations().stream().map(target -> new Part(target,
                    placement.metachunks().stream()
                            .filter(slice -> !isHere(slice) && slice.remote() != null
                                    && slice.remote().target().equals(target))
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
            Optional<String> trouble = remoteLocations().stream().map(Places::pairMembers)
                    .filter(troubles.keySet()::containsAll)
                    .map(List::getFirst).findFirst();
            if (trouble.isPresent() && !isHere()) {
                return "Its data is in " + there + " only, and cannot be read now: " + trouble.get() + " is "
                        + troubles.get(trouble.get()) + ".";
            }
            return isHere()
                    ? "Its data is in " + there + ", and still on local volumes."
                    : "Its data is in " + there + " only. A read fetches it from there.";
        }

        /** Explains why the data is in its current location. */
        public String why() {
            HistoryAnswer.Transition last = history.last();
            if (last == null) {
                return "It has never been moved.";
            }
            String cause = last.rule() == null
                    ? last.movement().startsWith("copy") ? "its bucket is protected" : "it was requested"
                    : "of rule \"%s\" of policy %s, version %d".formatted(last.rule(), last.policy(), last.version());
            String move = last.movement().equals("recall")
                    ? "It was to be recalled"
                    : "It was to go to "
                            + Words.list(Places.pairMembers(last.movement().replaceFirst("^\\w+ to ", "")));
            return switch (last.state()) {
                case "abandoned" -> move + " because " + cause + ". The move was abandoned: " + last.reason() + ".";
                case "recalled" -> "It was recalled because " + cause + ", at " + Words.formatTime(last.proven() == null
                        ? last.planned()
                        : last.proven()) + ".";
                case "committed", "released" -> "It was moved there because " + cause + ", at "
                        + Words.formatTime(last.proven() == null ? last.planned() : last.proven()) + ".";
                default -> "It is being moved because " + cause + ".";
            };
        }

        /** Describes the next policy action, and what delays it. */
        public String next() {
            String remedy = history.remedy(placement);
            if (remedy != null) {
                return Words.capitalize(remedy);
            }
            if (history.staysForGood()) {
                return "It was recalled indefinitely, so no rule moves it out or deletes it. A recall with --keep-local"
                        + " 0s ends that.";
            }
            HistoryAnswer.Outlook outlook = history.outlook();
            if (outlook == null) {
                return "Nothing: no policy governs this bucket.";
            }
            if (history.stays() != null) {
                return "It was recalled, so rules leave it here until " + Words.formatTime(history.stays()) + ".";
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
                    : "From " + Words.formatTime(outlook.nextAt()) + " on";
            return due + ": " + outlook.nextAction() + ", by rule \"" + outlook.nextRule() + "\"."
                    + (outlook.waitsFor() == null
                            ? ""
                            : " It waits" + (outlook.waitsUntil() == null
                                    ? ""
                                    : " until " + Words.formatTime(outlook.waitsUntil()) + " at least") + ": "
                                    + outlook.waitsFor() + ".");
        }

        /** Returns the cost of reading the object, or an empty string if it is local or the price is unknown. */
        public String price() {
            HistoryAnswer.Cost cost = history.reading();
            return cost == null ? "" : Words.money(cost.amount(), cost.currency(), cost.complete());
        }

        /** Returns whether the object can be recalled. */
        public boolean canComeBack() {
            return current && !targets().isEmpty() && !isLost();
        }

        public ObjectLink link() {
            return new ObjectLink(placement.bucket(), placement.key(), current ? "" : placement.version());
        }
    }
}
