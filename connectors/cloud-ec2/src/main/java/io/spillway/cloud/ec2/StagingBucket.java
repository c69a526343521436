package io.spillway.cloud.ec2;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.spillway.cloud.api.CloudException;
import io.spillway.cloud.api.machine.RentedMachines.Contents;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.presigner.S3Presigner;

import static io.spillway.cloud.ec2.Ec2Calls.call;

/** The bucket from which a new instance downloads its package and restore script. */
record StagingBucket(S3Client s3, Region region, String owner) {
    /** An instance downloads its package within minutes of starting. */
    private static final Duration URL_LIFETIME = Duration.ofHours(1);

    /** Uploads the package unless it is already staged, and returns a presigned URL for it. */
    String stagePackage(String account, Contents contents, Consumer<String> progress) throws CloudException {
        String bucket = bucket(account);
        if (!exists(() -> s3.headBucket(request -> request.bucket(bucket).expectedBucketOwner(account)))) {
            call("making the bucket " + bucket, () -> s3.createBucket(request -> {
                request.bucket(bucket);
                // The region us-east-1 takes no location constraint.
                if (!region.equals(Region.US_EAST_1)) {
                    request.createBucketConfiguration(where -> where
                            .locationConstraint(region.id()));
                }
            }));
        }
        String key = key(contents.sha256());
        if (!exists(() -> s3.headObject(
                request -> request.bucket(bucket).key(key).expectedBucketOwner(account)))) {
            progress.accept("sending the package, " + (contents.archive().toFile().length() >> 20) + " MiB");
            call("sending the package to the bucket " + bucket, () -> s3.putObject(
                    request -> request.bucket(bucket).key(key).expectedBucketOwner(account),
                    RequestBody.fromFile(contents.archive())));
        }
        return presigned(bucket, key);
    }

    /** Uploads a restore script, and returns the shell variables needed to fetch and decrypt it. */
    String stageRestoreScript(String account, EncryptedRestoreScript order) throws CloudException {
        String bucket = bucket(account);
        String key = owner + "/" + order.sha256() + ".restore";
        call("sending the keys to the bucket " + bucket, () -> s3
                .putObject(request -> request.bucket(bucket).key(key).expectedBucketOwner(account), order.body()));
        return """
                restore='%s'
                restore_key='%s'
                restore_sha256='%s'
                """.formatted(presigned(bucket, key), order.key(), order.sha256());
    }

    private String presigned(String bucket, String key) {
        try (S3Presigner presigner = S3Presigner.builder().region(region).s3Client(s3).build()) {
            return presigner.presignGetObject(request -> request.signatureDuration(URL_LIFETIME)
                    .getObjectRequest(get -> get.bucket(bucket).key(key))).url().toString();
        }
    }

    private String bucket(String account) {
        return "spillway-" + account + "-" + region;
    }

    /** Appliances that share an account do not remove each other's packages. */
    private String key(String sha256) {
        return owner + "/" + sha256 + ".tar.gz";
    }

    private static boolean exists(Supplier<?> head) throws CloudException {
        try {
            return call("looking into the bucket for packages", () -> {
                Object _ = head.get();
                return true;
            });
        } catch (CloudException.NotFound _) {
            return false;
        }
    }

    void clean(String account) throws CloudException {
        String bucket = bucket(account);
        if (!exists(() -> s3.headBucket(request -> request.bucket(bucket).expectedBucketOwner(account)))) {
            return;
        }
        List<S3Object> packages = call("looking for packages", () -> s3
                .listObjectsV2(request -> request.bucket(bucket).prefix(owner + "/")).contents());
        for (S3Object sent : packages) {
            call("removing the package", () -> s3.deleteObject(request -> request.bucket(bucket).key(sent.key())));
        }
        if (call("looking for packages", () -> s3.listObjectsV2(request -> request.bucket(bucket).maxKeys(1))
                .contents().isEmpty())) {
            call("removing the bucket " + bucket, () -> s3.deleteBucket(request -> request.bucket(bucket)));
        }
    }
}
