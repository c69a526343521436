package io.spillway.appliance.training;

import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;

import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.account.CredentialsFile;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** Puts, lists, reads and deletes objects of several sizes, and looks at the pages. */
final class TrainingClient {
    private static final int[] OBJECT_SIZES = {0, 4 << 10, 300 << 10, 3 << 20};
    /** This many rounds make the JVM treat the request path as hot. */
    private static final int ROUNDS = 25;

    private TrainingClient() {}

    static StaticCredentialsProvider credentials(Path file) throws IOException {
        try {
            Map<String, String> key = CredentialsFile.read(file);
            return StaticCredentialsProvider.create(AwsBasicCredentials
                    .create(key.getOrDefault("aws_access_key_id", ""), key.getOrDefault("aws_secret_access_key", "")));
        } catch (CredentialsException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    static void run(URI s3, Path credentials, String bucket) throws IOException {
        try (S3Client client = S3Client.builder().endpointOverride(s3).region(Region.US_EAST_1).forcePathStyle(true)
                .credentialsProvider(credentials(credentials)).build()) {
            client.createBucket(request -> request.bucket(bucket));
            Random random = new Random(1);
            for (int i = 0; i < ROUNDS; i++) {
                runRequestRound(client, bucket, i, random);
            }
        } catch (SdkException e) {
            throw new IOException("S3 answered: " + e.getMessage(), e);
        }
    }

    /** Logs in to the dashboard. More pages would exceed the method types that a cache can hold. */
    static void visitDashboard(URI login, String bucket) throws IOException {
        try (HttpClient browser = HttpClient.newBuilder().cookieHandler(new CookieManager())
                .followRedirects(HttpClient.Redirect.NORMAL).build()) {
            for (String page : List.of(login.toString(), "/objects/" + bucket)) {
                int status = browser
                        .send(HttpRequest.newBuilder(login.resolve(page)).build(), BodyHandlers.discarding())
                        .statusCode();
                if (status != 200) {
                    throw new IOException("the page " + page + " was answered with " + status);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void runRequestRound(S3Client client, String bucket, int number, Random random) {
        byte[] bytes = new byte[OBJECT_SIZES[number % OBJECT_SIZES.length]];
        random.nextBytes(bytes);
        String key = number + (number % 5 == 4 ? ".md" : ".bin");
        client.putObject(request -> request.bucket(bucket).key(key), RequestBody.fromBytes(bytes));
        client.getObjectAsBytes(request -> request.bucket(bucket).key(key));
        client.headObject(request -> request.bucket(bucket).key(key));
        client.listObjectsV2(request -> request.bucket(bucket).prefix(key));
        if (bytes.length > 0) {
            client.getObjectAsBytes(request -> request.bucket(bucket).key(key).range("bytes=1-100"));
        }
        client.putObject(request -> request.bucket(bucket).key("gone"), RequestBody.fromBytes(new byte[]{1}));
        client.deleteObject(request -> request.bucket(bucket).key("gone"));
    }
}
