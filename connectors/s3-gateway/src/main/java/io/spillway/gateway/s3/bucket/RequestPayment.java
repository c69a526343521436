package io.spillway.gateway.s3.bucket;

import java.io.IOException;

import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.BucketDocument;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Operation;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.xml.XmlElement;
import io.spillway.gateway.s3.xml.XmlOutput;
/**
 * Requester Pays. The appliance bills nobody, but the store enforces the access rule: other accounts must agree to pay.
 */
public final class RequestPayment {
    private static final BucketDocument DOCUMENT = new BucketDocument(BucketAccess.REQUESTER_PAYS, """
            RequestPaymentConfiguration: Payer
            Payer = Requester|BucketOwner
            """);

    private final Containers containers;

    public RequestPayment(Containers containers) {
        this.containers = containers;
    }

    public S3Response get(S3Call call) throws ObjectStoreException {
        return DOCUMENT.get(containers, call).orElseGet(
                () -> S3Response
                        .xml(XmlOutput.inS3Namespace("RequestPaymentConfiguration").element("Payer", "BucketOwner")));
    }

    /** Stores a document only while the requester pays. */
    public S3Response put(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        XmlElement configuration = DOCUMENT.parseRequestBody(call);
        if (configuration.requireText("Payer").equals("Requester")) {
            return DOCUMENT.put(containers, call, configuration);
        }
        DOCUMENT.delete(containers, call);
        return S3Response.of(200);
    }

    public static boolean isCharged(S3Call call) throws ObjectStoreException {
        return call.headers().has("x-amz-request-payer") && !call.request().principal().isAnonymous()
                && call.path().bucketName().isPresent() && call.operation() != S3Operation.CREATE_BUCKET
                && call.configuration().access().requesterPays() && !call.owner().equals(call.account());
    }
}
