package io.spillway.demo;

import java.util.Map;

import io.spillway.demo.Fingerprint.MiddleRange;

/** Objects as a client sees them now. */
interface ObjectReader {
    /** An object's metadata from a listing or a HEAD. */
    record ObjectSummary(long size, String etag, String storageClass) {}

    /** All objects of a bucket by name. */
    Map<ObjectName, ObjectSummary> list(String bucket) throws DemoException;

    ObjectSummary head(ObjectName name) throws DemoException, MissingObjectException;

    /** Reads the whole object and returns its fingerprint. */
    Fingerprint readWhole(ObjectName name, long size) throws DemoException, MissingObjectException;

    /** Reads a range and returns its SHA-256. */
    String readRange(ObjectName name, MiddleRange range) throws DemoException, MissingObjectException;

    /** The server reports that the object does not exist. */
    final class MissingObjectException extends Exception {
        MissingObjectException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    record ObjectName(String bucket, String key) {
        @Override
        public String toString() {
            return bucket + "/" + key;
        }
    }

    /** An object as it was acknowledged when it was put. */
    record StoredObject(ObjectName name, long size, String etag, Fingerprint fingerprint) {}
}
