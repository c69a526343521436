package io.spillway.appliance.admin;

import java.io.IOException;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.SiteAnswer;
import io.spillway.admin.SiteAnswer.SiteSettingsAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.api.verdict.SiteClaims;
import io.spillway.cluster.registry.SyncRecord;
import io.spillway.replication.SitePair;
import io.spillway.replication.SitePairs;
import io.spillway.replication.settings.SettingsSync;
import io.spillway.replication.status.SettingDifference;
import io.spillway.replication.status.SettingsStatus;
import io.spillway.tiering.TierException;
import org.jspecify.annotations.Nullable;

/** The replication of accounts, policies, targets and other settings to the second site. */
@Controller("/v1/site/settings")
@ExecuteOn(TaskExecutors.BLOCKING)
public class SiteSettingsController {
    private final Optional<SitePairs> sitePairs;

    SiteSettingsController(Optional<SitePairs> sitePairs) {
        this.sitePairs = sitePairs;
    }

    /** The settings that differed at the last comparison. With {@code compare}, a primary asks its secondary first. */
    @Get
    @Needs(Role.VIEWER)
    SiteSettingsAnswer differences(@Nullable @QueryValue Boolean compare) throws TierException {
        return toAnswer(apply(pair -> pair.settings(Boolean.TRUE.equals(compare))), null);
    }

    /** Gives or withdraws the consent that the credentials of targets are replicated. */
    @Post("/credentials")
    @Needs(Role.OPERATOR)
    SiteSettingsAnswer shareCredentials(@Body Consent consent) throws TierException {
        Boolean share = consent.share();
        if (share == null) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST, "the field share is missing; write true or false");
        }
        String credentials = SyncRecord.entryName(StateKind.TARGET_CREDENTIALS, "");
        // Credentials that the secondary has chosen itself do not contradict the consent.
        return assess(apply(pair -> pair.shareCredentials(share)),
                difference -> difference.setting().startsWith(credentials) && (difference.blocking() || !share));
    }

    /** Gives both sites one site's version of a setting that differs. If that site lacks it, it is removed. */
    @Post("/resolutions")
    @Needs(Role.OPERATOR)
    SiteSettingsAnswer resolveSetting(@Body Resolution resolution) throws TierException {
        String setting = Parameter.read(text -> text, resolution.setting());
        SettingsSync.Side keep = Parameter.read(side -> switch (side) {
            case "primary" -> SettingsSync.Side.PRIMARY;
            case "secondary" -> SettingsSync.Side.SECONDARY;
            default -> throw new IllegalArgumentException("keep is \"" + side + "\"; write primary or secondary");
        }, Objects.requireNonNullElse(resolution.keep(), ""));
        return assess(apply(pair -> pair.resolve(setting, keep)), difference -> difference.setting().equals(setting));
    }

    /** @param contradicts selects the differences that the change should have ended */
    private static SiteSettingsAnswer assess(SettingsStatus status, Predicate<SettingDifference> contradicts) {
        return toAnswer(status, AssessmentAnswer.of(SiteClaims.SETTING_CHANGED.assess(Instant.now()).examined(
                SiteClaims.PEER_APPLIED, 1,
                status.differences().stream().filter(contradicts).map(SettingDifference::toString).toList())));
    }

    private static SiteSettingsAnswer toAnswer(SettingsStatus status, @Nullable AssessmentAnswer assessment) {
        return new SiteSettingsAnswer(status.sharesCredentials(), status.differences().stream()
                .map(difference -> new SiteAnswer.DifferenceAnswer(difference.setting(), difference.reason(),
                        difference.blocking()))
                .toList(), status.notes(), assessment);
    }

    private interface SitePairAction {
        void applyTo(SitePair pair) throws IOException;
    }

    private SettingsStatus apply(SitePairAction work) throws TierException {
        SitePair pair = sitePairs.orElseThrow(SiteController::withoutSites).of(RequestNamespace.current());
        try {
            work.applyTo(pair);
            return pair.settings(false);
        } catch (IOException | IllegalStateException e) {
            throw new TierException(String.valueOf(e.getMessage()), e);
        }
    }

    @Serdeable
    record Consent(@Nullable Boolean share) {}

    /** @param keep {@code primary} or {@code secondary} */
    @Serdeable
    record Resolution(@Nullable String setting, @Nullable String keep) {}
}
