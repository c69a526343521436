package io.spillway.demo;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

import io.spillway.cluster.api.account.CredentialsException;
import io.spillway.cluster.api.account.CredentialsFile;
import io.spillway.demo.Fingerprint.MiddleRange;
import io.spillway.demo.ObjectReader.ObjectName;
import io.spillway.demo.ObjectReader.StoredObject;
import io.spillway.demo.SourceFiles.SourceFile;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A client of a node's S3 API, built on the unmodified AWS SDK. */
final class S3Connection implements ObjectReader, AutoCloseable {
    /** S3 omits this storage class from HEAD responses. */
    private static final String STANDARD = "STANDARD";
    private static final String TYPE = "application/octet-stream";

    private final S3Client client;

    private S3Connection(S3Client client) {
        this.client = client;
    }

    /** Connects with the key in the node's credentials file. */
    static S3Connection open(URI address, Path credentials) throws CredentialsException {
        return new S3Connection(buildClient(address, CredentialsFile.read(credentials)));
    }

    static S3Client buildClient(URI address, Map<String, String> credentials) {
        return S3Client.builder().endpointOverride(address).region(Region.US_EAST_1).forcePathStyle(true)
                .credentialsProvider(StaticCredentialsProvider.create(
                        AwsBasicCredentials.create(credentials.getOrDefault("aws_access_key_id", ""),
                                credentials.getOrDefault("aws_secret_access_key", ""))))
                .build();
    }

    void createBucket(String bucket) throws DemoException {
        try {
            client.createBucket(request -> request.bucket(bucket));
        } catch (SdkException e) {
            throw toDemoException("the bucket " + bucket + " could not be created", e);
        }
    }

    /** Creates the bucket, uploads the files, and returns the acknowledged objects. */
    List<StoredObject> putAll(String bucket, List<SourceFile> files, Narration narration)
            throws DemoException, InterruptedException {
        List<StoredObject> stored = Collections.synchronizedList(new ArrayList<>());
        createBucket(bucket);
        try (Narration.ProgressCounter count = narration.startCounter("Uploading files", files.size())) {
            ParallelTasks.forEach(files, file -> {
                stored.add(put(bucket, file));
                count.runStep();
            });
        }
        return List.copyOf(stored);
    }

    /** Puts a file, and fingerprints the bytes as they are sent. */
    StoredObject put(String bucket, SourceFile file) throws DemoException {
        ObjectName name = new ObjectName(bucket, file.key());
        AtomicReference<FingerprintingStream> sent = new AtomicReference<>();
        // The SDK reopens the stream on a retry, so the last stream is the one that was stored.
        RequestBody body = RequestBody.fromContentProvider(() -> {
            FingerprintingStream stream = FingerprintingStream.of(file);
            sent.set(stream);
            return stream;
        }, file.size(), TYPE);
        try {
            String etag = client.putObject(request -> request.bucket(bucket).key(file.key()), body).eTag();
            return new StoredObject(name, file.size(), etag, sent.get().fingerprint());
        } catch (SdkException | UncheckedIOException e) {
            throw toDemoException("the file " + file.path() + " could not be uploaded", e);
        }
    }

    void put(ObjectName name, byte[] bytes) throws DemoException {
        try {
            client.putObject(request -> request.bucket(name.bucket()).key(name.key()), RequestBody.fromBytes(bytes));
        } catch (SdkException e) {
            throw toDemoException("PUT of " + name, e);
        }
    }

    void delete(ObjectName name) throws DemoException {
        try {
            client.deleteObject(request -> request.bucket(name.bucket()).key(name.key()));
        } catch (SdkException e) {
            throw toDemoException("DELETE of " + name, e);
        }
    }

    @Override
    public Map<ObjectName, ObjectSummary> list(String bucket) throws DemoException {
        Map<ObjectName, ObjectSummary> found = new HashMap<>();
        try {
            for (S3Object object : client.listObjectsV2Paginator(request -> request.bucket(bucket)).contents()) {
                found.put(new ObjectName(bucket, object.key()),
                        new ObjectSummary(object.size(), object.eTag(), object.storageClassAsString()));
            }
            return found;
        } catch (SdkException e) {
            throw toDemoException("the bucket " + bucket + " could not be listed", e);
        }
    }

    /** Hands the objects of a bucket to a task, one page at a time. */
    void eachPage(String bucket, ParallelTasks.Task<Map<ObjectName, ObjectSummary>> task) throws DemoException {
        try {
            for (var page : client
                    .listObjectsV2Paginator(request -> request.bucket(bucket).encodingType(EncodingType.URL))) {
                Map<ObjectName, ObjectSummary> found = new LinkedHashMap<>();
                page.contents().forEach(object -> found.put(new ObjectName(bucket, object.key()),
                        new ObjectSummary(object.size(), object.eTag(), object.storageClassAsString())));
                task.accept(found);
            }
        } catch (SdkException e) {
            throw toDemoException("the listing of " + bucket, e);
        }
    }

    @Override
    public ObjectSummary head(ObjectName name) throws DemoException, MissingObjectException {
        try {
            HeadObjectResponse head = client.headObject(request -> request.bucket(name.bucket()).key(name.key()));
            String storageClass = head.storageClassAsString();
            return new ObjectSummary(head.contentLength(), head.eTag(), storageClass == null ? STANDARD : storageClass);
        } catch (NoSuchKeyException e) {
            throw new MissingObjectException("HEAD returned 404", e);
        } catch (SdkException e) {
            throw toDemoException("HEAD of " + name, e);
        }
    }

    @Override
    public Fingerprint readWhole(ObjectName name, long size) throws DemoException, MissingObjectException {
        try (InputStream body = client.getObject(request -> request.bucket(name.bucket()).key(name.key()))) {
            return Fingerprint.of(body, size);
        } catch (NoSuchKeyException e) {
            throw new MissingObjectException("GET returned 404", e);
        } catch (SdkException | IOException e) {
            throw toDemoException("GET of " + name, e);
        }
    }

    @Override
    public String readRange(ObjectName name, MiddleRange range) throws DemoException, MissingObjectException {
        try (InputStream body = client.getObject(request -> request.bucket(name.bucket()).key(name.key())
                .range("bytes=" + range.first() + "-" + range.last()))) {
            return Fingerprint.digest(body);
        } catch (NoSuchKeyException e) {
            throw new MissingObjectException("a range GET returned 404", e);
        } catch (SdkException | IOException e) {
            throw toDemoException("GET of bytes " + range.first() + " to " + range.last() + " of " + name, e);
        }
    }

    @Override
    public void close() {
        client.close();
    }

    private static DemoException toDemoException(String what, Exception why) {
        return new DemoException(what + ": " + why.getMessage(), why);
    }

    private static final class FingerprintingStream extends FilterInputStream {
        private final Fingerprint.Builder builder;

        private FingerprintingStream(InputStream bytes, long size) {
            super(bytes);
            builder = new Fingerprint.Builder(size);
        }

        static FingerprintingStream of(SourceFile file) {
            try {
                return new FingerprintingStream(Files.newInputStream(file.path()), file.size());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        Fingerprint fingerprint() {
            return builder.build();
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            int read = read(one, 0, 1);
            return read < 0 ? read : one[0] & 0xff;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            int read = super.read(buffer, offset, length);
            if (read > 0) {
                builder.update(buffer, offset, read);
            }
            return read;
        }

        /** The SDK would go back in a stream that can be marked, and bytes would count twice. */
        @Override
        public boolean markSupported() {
            return false;
        }
    }
}
