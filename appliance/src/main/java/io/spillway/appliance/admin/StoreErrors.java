package io.spillway.appliance.admin;

import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Error;
import io.spillway.admin.ErrorAnswer;
import io.spillway.cluster.api.job.JobRefusedException;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectStoreException.AccessDenied;
import io.spillway.cluster.api.object.ObjectStoreException.Archived;
import io.spillway.cluster.api.object.ObjectStoreException.BeyondKeyRights;
import io.spillway.cluster.api.object.ObjectStoreException.ChecksumMismatch;
import io.spillway.cluster.api.object.ObjectStoreException.ChecksumMissing;
import io.spillway.cluster.api.object.ObjectStoreException.ContainerExists;
import io.spillway.cluster.api.object.ObjectStoreException.ContainerNotEmpty;
import io.spillway.cluster.api.object.ObjectStoreException.Damaged;
import io.spillway.cluster.api.object.ObjectStoreException.InsufficientStorage;
import io.spillway.cluster.api.object.ObjectStoreException.InvalidPart;
import io.spillway.cluster.api.object.ObjectStoreException.InvalidPartOrder;
import io.spillway.cluster.api.object.ObjectStoreException.IsDeleteMarker;
import io.spillway.cluster.api.object.ObjectStoreException.Locked;
import io.spillway.cluster.api.object.ObjectStoreException.NoSuchContainer;
import io.spillway.cluster.api.object.ObjectStoreException.NoSuchKey;
import io.spillway.cluster.api.object.ObjectStoreException.NoSuchUpload;
import io.spillway.cluster.api.object.ObjectStoreException.NoSuchVersion;
import io.spillway.cluster.api.object.ObjectStoreException.NoSuchWebhook;
import io.spillway.cluster.api.object.ObjectStoreException.NotArchived;
import io.spillway.cluster.api.object.ObjectStoreException.NotLocking;
import io.spillway.cluster.api.object.ObjectStoreException.OutcomeUnknown;
import io.spillway.cluster.api.object.ObjectStoreException.PartTooSmall;
import io.spillway.cluster.api.object.ObjectStoreException.PreconditionFailed;
import io.spillway.cluster.api.object.ObjectStoreException.QuotaExceeded;
import io.spillway.cluster.api.object.ObjectStoreException.RangeOutsideObject;
import io.spillway.cluster.api.object.ObjectStoreException.ReadOnly;
import io.spillway.cluster.api.object.ObjectStoreException.RetentionOver;
import io.spillway.cluster.api.object.ObjectStoreException.RetentionTooLong;
import io.spillway.cluster.api.object.ObjectStoreException.TooLarge;
import io.spillway.cluster.api.object.ObjectStoreException.TooManyContainers;
import io.spillway.cluster.api.object.ObjectStoreException.Unavailable;
import io.spillway.cluster.api.object.ObjectStoreException.UnknownStoragePolicy;
import io.spillway.cluster.api.object.ObjectStoreException.WrongClaim;
import io.spillway.cluster.api.object.ObjectStoreException.WrongLength;
import io.spillway.cluster.api.object.ObjectStoreException.WrongVersioning;
import io.spillway.cluster.api.registry.ChangeFailedException;
import io.spillway.functions.api.FunctionException;
import io.spillway.notifications.WebhookException;
import io.spillway.tiering.TierException;

/** The status of each error of the store and of the tier. */
@Controller
class StoreErrors {
    @Error(global = true)
    HttpResponse<ErrorAnswer> answer(ObjectStoreException e) {
        return HttpResponse.<ErrorAnswer>status(toHttpStatus(e)).body(new ErrorAnswer(String.valueOf(e.getMessage())));
    }

    private static HttpStatus toHttpStatus(ObjectStoreException e) {
        return switch (e) {
            case NoSuchContainer _,NoSuchKey _,NoSuchVersion _,IsDeleteMarker _,NoSuchUpload _ -> HttpStatus.NOT_FOUND;
            case AccessDenied _,BeyondKeyRights _,ReadOnly _,TooManyContainers _,QuotaExceeded _,Locked _ ->
                HttpStatus.FORBIDDEN;
            case Unavailable _,OutcomeUnknown _,Damaged _ -> HttpStatus.SERVICE_UNAVAILABLE;
            case ObjectStoreException.AclsDisabled _,ObjectStoreException.PublicAccessBlocked _ -> HttpStatus.FORBIDDEN;
            case ObjectStoreException.OutsideHistory _ -> HttpStatus.BAD_REQUEST;
            case ObjectStoreException.CopyRequired _ -> HttpStatus.CONFLICT;
            // spotless:off
            case ObjectStoreException.FunctionRefused _, ObjectStoreException.TokenReused _,
                    ObjectStoreException.KeyTooLong _ ->
                HttpStatus.BAD_REQUEST;
            // spotless:on
            case InsufficientStorage _ -> HttpStatus.INSUFFICIENT_STORAGE;
            // spotless:off
            case ContainerExists _, ContainerNotEmpty _, PreconditionFailed _, Archived _, NotArchived _,
                    ObjectStoreException.KeyRefused _, WrongVersioning _, ObjectStoreException.UpgradeUnfinished _ ->
                HttpStatus.CONFLICT;
            case ChecksumMismatch _, WrongLength _, WrongClaim _, InvalidPart _, InvalidPartOrder _, PartTooSmall _,
                    RangeOutsideObject _, TooLarge _, UnknownStoragePolicy _, NotLocking _, RetentionOver _,
                    RetentionTooLong _, ChecksumMissing _, NoSuchWebhook _ ->
                HttpStatus.BAD_REQUEST;
            // spotless:on
        };
    }

    @Error(global = true)
    HttpResponse<ErrorAnswer> answer(TierException e) {
        return HttpResponse.<ErrorAnswer>badRequest().body(new ErrorAnswer(String.valueOf(e.getMessage())));
    }

    @Error(global = true)
    HttpResponse<ErrorAnswer> answer(WebhookException e) {
        return HttpResponse.<ErrorAnswer>badRequest().body(new ErrorAnswer(String.valueOf(e.getMessage())));
    }

    @Error(global = true)
    HttpResponse<ErrorAnswer> answer(FunctionException e) {
        return HttpResponse.<ErrorAnswer>badRequest().body(new ErrorAnswer(String.valueOf(e.getMessage())));
    }

    @Error(global = true)
    HttpResponse<ErrorAnswer> answer(JobRefusedException e) {
        return HttpResponse.<ErrorAnswer>status(HttpStatus.CONFLICT)
                .body(new ErrorAnswer(String.valueOf(e.getMessage())));
    }

    @Error(global = true)
    HttpResponse<ErrorAnswer> answer(ChangeFailedException e) {
        return HttpResponse.<ErrorAnswer>status(HttpStatus.SERVICE_UNAVAILABLE)
                .body(new ErrorAnswer(String.valueOf(e.getMessage())));
    }
}
