package io.spillway.system.release;

import java.net.URI;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.ResponseBytes;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;

/** All that an S3 client sees of the objects of a fixture, a line for each version, with the SHA-256 of its bytes. */
final class StoredObjects {
    private StoredObjects() {}

    static S3Client client(URI endpoint, AwsCredentialsProvider credentials) {
        return S3Client.builder().endpointOverride(endpoint).credentialsProvider(credentials).region(Region.US_EAST_1)
                .forcePathStyle(true).build();
    }

    static List<String> of(S3Client s3, String bucket) {
        if (!bucket.equals(ReleaseProgram.VERSIONED)) {
            return s3.listObjectsV2Paginator(request -> request.bucket(bucket)).contents().stream()
                    .map(object -> line(s3, bucket, object.key(), null)).toList();
        }
        ListObjectVersionsResponse all = s3.listObjectVersions(request -> request.bucket(bucket));
        return Stream.concat(
                all.versions().stream().map(version -> line(s3, bucket, version.key(), version.versionId()) + " "
                        + version.isLatest() + " " + s3.getObjectTagging(
                                request -> request.bucket(bucket).key(version.key()).versionId(version.versionId()))
                                .tagSet()),
                all.deleteMarkers().stream().map(marker -> bucket + "/" + marker.key() + " marker " + marker.versionId()
                        + " " + marker.lastModified() + " " + marker.isLatest()))
                .toList();
    }

    private static String line(S3Client s3, String bucket, String key, String version) {
        ResponseBytes<GetObjectResponse> object = s3
                .getObjectAsBytes(request -> request.bucket(bucket).key(key).versionId(version));
        GetObjectResponse head = object.response();
        return Stream.of(bucket + "/" + key, version, head.contentLength(), sha256(object.asByteArray()), head.eTag(),
                head.lastModified(), head.contentType(), new TreeMap<>(head.metadata()), head.checksumCRC32(),
                head.storageClassAsString(), head.objectLockModeAsString(), head.objectLockRetainUntilDate(),
                head.objectLockLegalHoldStatusAsString()).map(String::valueOf).collect(Collectors.joining(" "));
    }

    private static String sha256(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }
}
