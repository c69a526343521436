package io.spillway.appliance.admin;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tier.evidence.KeptVersions;
import io.spillway.tier.evidence.LostVersions;
import org.jspecify.annotations.Nullable;

/** Objects that are listed and cannot be read any more, whatever has become of their bytes. */
@Controller("/v1/lost-objects")
@ExecuteOn(TaskExecutors.BLOCKING)
public class LostController {
    private static final Pattern CURSOR_PATTERN = Pattern.compile("([^/]+)/([0-9a-f]{64})/(k.*|v(?:[0-9a-f]{32})?)",
            Pattern.DOTALL);

    private final LostVersions versions;

    LostController(TieringEngine engine) {
        this.versions = new LostVersions(engine.readability());
    }

    /** Lists a page of lost versions in bucket order, starting at the cursor. */
    @Get
    @Needs(Role.VIEWER)
    LostAnswer lost(@Nullable @QueryValue String from) throws ObjectStoreException {
        LostVersions.Page page = versions.page(Optional.ofNullable(from).map(LostController::parseCursor));
        return new LostAnswer(page.versions().stream().map(LostController::toAnswer).toList(),
                page.next().map(next -> next.name().value() + "/" + next.bucket() + "/" + next.at().cursor())
                        .orElse(null));
    }

    private static LostVersions.Cursor parseCursor(String from) {
        Matcher parts = CURSOR_PATTERN.matcher(from);
        if (!parts.matches() || parts.group(3).getBytes(StandardCharsets.UTF_8).length > ObjectKey.MAX_BYTES + 1) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                    "\"" + from + "\" is not a valid cursor; use the field next of the previous page");
        }
        return new LostVersions.Cursor(Parameter.read(ContainerName::new, parts.group(1)),
                new ContainerRef(parts.group(2)), new KeptVersions(parts.group(3)));
    }

    private static Lost toAnswer(LostVersions.LostVersion lost) {
        return new Lost(lost.bucket().value(), lost.version().key().value(), lost.version().version().value(),
                lost.version().length(), lost.loss().kind().name().toLowerCase(Locale.ROOT),
                lost.loss().target().orElse(null), lost.loss().since().orElse(null), lost.history(),
                lost.remedy().orElse(null));
    }
}
