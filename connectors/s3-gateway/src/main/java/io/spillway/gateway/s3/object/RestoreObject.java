package io.spillway.gateway.s3.object;

import java.io.IOException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

import io.spillway.cluster.api.object.ArchivedObjects.Restoration;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.date.HttpDates;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.xml.XmlInput;

/** RestoreObject: makes an archived object readable for some days. */
public final class RestoreObject {
    private static final int MAX_BODY = 16 << 10;
    /** S3 has no limit, but the operator pays for each day. A client can repeat the request to extend it. */
    private static final int MAX_DAYS = 30;
    private static final String DEEP_ARCHIVE = "DEEP_ARCHIVE";

    private final ObjectStore store;

    private record RestoreParameters(int days, Speed speed) {}

    public RestoreObject(ObjectStore store) {
        this.store = store;
    }

    /** Responds with 202 while the restore is in progress, and 200 if the object is already readable. */
    public S3Response handle(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        RestoreParameters wanted = parse(call.body().readSmall(MAX_BODY, call.heap()));
        ObjectRef ref = call.object();
        if (wanted.speed() == Speed.EXPEDITED
                && store.stat(call.context(), ref).storageClass().equals(DEEP_ARCHIVE)) {
            throw S3Exception.invalidArgument("Tier", "Expedited",
                    "Retrieval option is not supported by this storage class");
        }
        Optional<Restoration> before = store.restore(call.context(), ref, wanted.days(), wanted.speed());
        return S3Response.of(before.filter(Restoration.Done.class::isInstance).isPresent() ? 200 : 202);
    }

    /** The value of {@code x-amz-restore}. */
    static String formatRestoreHeader(Restoration restoration) {
        return switch (restoration) {
            case Restoration.InProgress _ -> "ongoing-request=\"true\"";
            case Restoration.Done(var end) ->
                "ongoing-request=\"false\", expiry-date=\"" + HttpDates.formatForHeader(end) + "\"";
        };
    }

    private static RestoreParameters parse(byte[] document) throws S3Exception {
        Optional<Integer> days = Optional.empty();
        Speed speed = Speed.STANDARD;
        XmlInput xml = XmlInput.open(document, "RestoreRequest");
        while (xml.nextChild()) {
            switch (xml.name()) {
                case "Days" -> days = Optional.of(parseDays(xml.text().strip()));
                case "Tier" -> speed = parseRestoreTier(xml.text().strip());
                case "GlacierJobParameters" -> {
                    while (xml.nextChild()) {
                        if (!xml.name().equals("Tier")) {
                            throw XmlInput.malformed("unknown element " + xml.name());
                        }
                        speed = parseRestoreTier(xml.text().strip());
                    }
                }
                case "Description" -> xml.text();
                case String other -> throw S3Exception.notImplemented("The element " + other + " of RestoreRequest");
            }
        }
        return new RestoreParameters(days.orElseThrow(() -> XmlInput.malformed("it needs Days")), speed);
    }

    private static int parseDays(String text) throws S3Exception {
        int days = text.matches("[0-9]{1,6}") ? Integer.parseInt(text) : 0;
        if (days < 1 || days > MAX_DAYS) {
            throw S3Exception.invalidArgument("Days", text, "Days must be 1 to " + MAX_DAYS);
        }
        return days;
    }

    private static Speed parseRestoreTier(String text) throws S3Exception {
        return Arrays.stream(Speed.values())
                .filter(speed -> speed.name().equals(text.toUpperCase(Locale.ROOT))).findFirst()
                .orElseThrow(() -> S3Exception.invalidArgument("Tier", text,
                        "Tier must be Bulk, Standard or Expedited"));
    }
}
