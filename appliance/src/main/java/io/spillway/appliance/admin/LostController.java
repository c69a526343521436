package io.spillway.appliance.admin;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.LostAnswer;
import io.spillway.admin.LostAnswer.Lost;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.transition.RemoteObjects.Version;
import io.spillway.cluster.upkeep.LostVersions;
import io.spillway.membership.ClusterMembership;
import io.spillway.tier.audit.Auditor;
import io.spillway.tier.audit.Auditor.Place;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tiering.status.TierStatistics;
import org.jspecify.annotations.Nullable;

/** Objects that are listed and cannot be read any more, whatever has become of their bytes. */
@Controller("/v1/lost-objects")
@ExecuteOn(TaskExecutors.BLOCKING)
public class LostController {
    /** No bucket is called so: what follows is a line of the list that a restore wrote. */
    private static final String LINE = "#";
    /** Nor so: what follows is a place among the chunk files. */
    private static final String LOCAL = "@";

    private final TieringEngine engine;
    private final TierStatistics census;
    private final Optional<ClusterMembership> nodes;

    LostController(TieringEngine engine, TierStatistics census, Optional<ClusterMembership> nodes) {
        this.engine = engine;
        this.census = census;
        this.nodes = nodes;
    }

    /** The next ones, from where the page before says; first those that targets have lost. */
    @Get
    @Needs(Role.VIEWER)
    LostAnswer lost(@Nullable @QueryValue String from) throws ObjectStoreException {
        if (from != null && from.startsWith(LINE)) {
            return withFormerNode(from);
        }
        if (from != null && from.startsWith(LOCAL)) {
            return withoutCopy(from.substring(LOCAL.length()));
        }
        Auditor.Lost page = engine.auditor().lost(Optional.ofNullable(from).map(LostController::place));
        return new LostAnswer(page.container().stream()
                .flatMap(bucket -> page.objects().stream().map(object -> lost(bucket, object))).toList(),
                page.next().map(LostController::written).orElse(LINE + 0));
    }

    private static Place place(String from) {
        String[] parts = from.split("/", 2);
        return new Place(Parameter.read(ContainerName::new, parts[0]),
                parts.length == 1 ? Optional.empty() : Optional.of(Parameter.read(ObjectKey::new, parts[1])));
    }

    private static String written(Place place) {
        return place.container() + place.after().map(key -> "/" + key.value()).orElse("");
    }

    private static Lost lost(ContainerName bucket, Version object) {
        return new Lost(bucket.value(), object.key().value(), object.version().value(), object.size(),
                object.doubt().cause().name().toLowerCase(Locale.ROOT), object.target(), object.doubt().since());
    }

    private LostAnswer withoutCopy(String from) throws ObjectStoreException {
        if (nodes.isEmpty() || !from.matches("([0-9a-f]+/[0-9a-f]*/-?[0-9]{1,10})?")) {
            throw noPlace(LOCAL + from);
        }
        ClusterNode own = nodes.get().cluster();
        LostVersions.Page page = new LostVersions(own.directory(), own.conscience())
                .page(from.isEmpty() ? Optional.empty() : Optional.of(Parameter.read(text -> {
                    String[] words = text.split("/", 3);
                    return new LostVersions.Place(new ContainerRef(words[0]), words[1], Integer.parseInt(words[2]));
                }, from)));
        return new LostAnswer(
                page.versions().stream().map(lost -> new Lost(lost.bucket().value(), lost.key().value(),
                        lost.version().value(), lost.size(), lost.isDamaged() ? "damaged" : "gone", null, null))
                        .toList(),
                page.next().map(at -> LOCAL + at.container().value() + "/" + at.owner() + "/" + at.index())
                        .orElse(null));
    }

    private static HttpStatusException noPlace(String from) {
        return new HttpStatusException(HttpStatus.BAD_REQUEST,
                "\"" + from + "\" is not a valid cursor; use the field next of the previous page");
    }

    private LostAnswer withFormerNode(String from) throws ObjectStoreException {
        List<Lost> objects = new ArrayList<>();
        try {
            Optional<Long> next = census.lost(Long.parseLong(from.substring(LINE.length())),
                    object -> objects.add(new Lost(object.container().value(), object.key().value(),
                            object.version().value(), object.size(), "gone", null, null)));
            return new LostAnswer(objects, next.map(line -> LINE + line).orElse(nodes.isPresent() ? LOCAL : null));
        } catch (NumberFormatException _) {
            throw noPlace(from);
        } catch (IOException e) {
            throw new ObjectStoreException.Unavailable("the list of lost objects cannot be read: " + e.getMessage(),
                    Duration.ofMinutes(1), e);
        }
    }
}
