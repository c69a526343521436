package io.spillway.gateway.s3.lock;

import java.io.IOException;
import java.time.Period;

import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectLock.Bypass;
import io.spillway.cluster.api.object.ObjectLock.Change;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.date.HttpDates;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.operation.S3Call;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.s3.xml.XmlOutput;

/** Gets and puts a bucket's lock configuration, and the retention and the legal hold of an object. */
public final class ObjectLocks {
    private static final int MAX_BODY = 64 << 10;

    private final ObjectStore store;

    public ObjectLocks(ObjectStore store) {
        this.store = store;
    }

    public S3Response getConfiguration(S3Call call) throws S3Exception, ObjectStoreException {
        ObjectLock.Settings settings = store.objectLock(call.context(), call.bucket()).orElseThrow(
                () -> new S3Exception(S3ErrorCode.OBJECT_LOCK_CONFIGURATION_NOT_FOUND,
                        "Object Lock configuration does not exist for this bucket").withDetail("BucketName",
                                call.bucket().localName()));
        XmlOutput xml = XmlOutput.inS3Namespace("ObjectLockConfiguration").element("ObjectLockEnabled", "Enabled");
        settings.retention().ifPresent(retention -> {
            Period period = retention.period();
            xml.open("Rule").open("DefaultRetention").element("Mode", retention.mode().name())
                    .element(period.getYears() > 0 ? "Years" : "Days",
                            Integer.toString(period.getYears() > 0 ? period.getYears() : period.getDays()))
                    .close().close();
        });
        return S3Response.xml(xml);
    }

    public S3Response putConfiguration(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        store.setObjectLock(call.context(), call.bucket(), LockRules.parseLockConfiguration(readRequestBody(call)));
        return S3Response.of(200);
    }

    public S3Response getRetention(S3Call call) throws S3Exception, ObjectStoreException {
        ObjectLock.Retention retention = readLock(call).retention().orElseThrow(ObjectLocks::noLockConfiguration);
        return S3Response.xml(XmlOutput.inS3Namespace("Retention").element("Mode", retention.mode().name())
                .element("RetainUntilDate", HttpDates.formatForXml(retention.until())));
    }

    public S3Response putRetention(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        return changeLock(call, new Change.Retain(LockRules.parseRetention(readRequestBody(call))),
                LockRules.parseBypassHeader(call.headers()));
    }

    public S3Response legalHold(S3Call call) throws S3Exception, ObjectStoreException {
        ObjectLock.LegalHold hold = readLock(call).hold().orElseThrow(ObjectLocks::noLockConfiguration);
        return S3Response.xml(XmlOutput.inS3Namespace("LegalHold").element("Status", hold.name()));
    }

    public S3Response putLegalHold(S3Call call) throws S3Exception, ObjectStoreException, IOException {
        return changeLock(call, new Change.Hold(LockRules.legalHold(readRequestBody(call))), Bypass.NONE);
    }

    private S3Response changeLock(S3Call call, Change change, Bypass bypass) throws S3Exception, ObjectStoreException {
        store.changeLock(call.context(), call.object(), change, bypass);
        return S3Response.of(200);
    }

    private static byte[] readRequestBody(S3Call call) throws S3Exception, IOException {
        return call.checkedBody().readSmall(MAX_BODY, call.heap());
    }

    private ObjectLock readLock(S3Call call) throws S3Exception, ObjectStoreException {
        ObjectStat stat = store.stat(call.context(), call.object());
        if (!stat.lock().needsObjectLock() && store.objectLock(call.systemContext(), call.bucket()).isEmpty()) {
            throw new ObjectStoreException.NotLocking();
        }
        return stat.lock();
    }

    private static S3Exception noLockConfiguration() {
        return new S3Exception(S3ErrorCode.NO_SUCH_OBJECT_LOCK_CONFIGURATION,
                "The specified object does not have a ObjectLock configuration");
    }
}
