package io.spillway.bench;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A MinIO server with a self-signed certificate. TLS hides requests from the relay, so the server counts them. */
record TlsMinio(Minio server, Path certificate, HttpClient http, S3Client s3) implements AutoCloseable {
    static TlsMinio start(Path program, Path folder) throws IOException, InterruptedException {
        Path certificate = Files.createDirectories(folder.resolve("certs")).resolve("public.crt");
        Programs.run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                "-subj", "/CN=bench", "-addext", "subjectAltName=IP:127.0.0.1", "-out", certificate, "-keyout",
                certificate.resolveSibling("private.key"));
        try (InputStream pem = Files.newInputStream(certificate)) {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            trusted.setCertificateEntry("minio", CertificateFactory.getInstance("X.509").generateCertificate(pem));
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, trust.getTrustManagers(), null);
            // Minio polls the server's readiness through a URL.
            HttpsURLConnection.setDefaultSSLSocketFactory(tls.getSocketFactory());
            Minio server = Minio.onLoopback(program, folder, "https", Map.of("MINIO_PROMETHEUS_AUTH_TYPE", "public"));
            Credentials key = server.servers().credentials();
            return new TlsMinio(server, certificate, HttpClient.newBuilder().sslContext(tls).build(),
                    S3Client.builder().endpointOverride(server.servers().endpoints().getFirst())
                            .region(Region.US_EAST_1).forcePathStyle(true)
                            .credentialsProvider(() -> AwsBasicCredentials.create(key.accessKey(), key.secretKey()))
                            .httpClientBuilder(
                                    Apache5HttpClient.builder().tlsTrustManagersProvider(trust::getTrustManagers))
                            .build());
        } catch (GeneralSecurityException e) {
            throw new IOException("the certificate " + certificate + " cannot be used", e);
        }
    }

    URI endpoint() {
        return server.servers().endpoints().getFirst();
    }

    void createBucket(String bucket) {
        s3.createBucket(request -> request.bucket(bucket));
    }

    long storedBytes(String bucket) {
        return s3.listObjectsV2Paginator(request -> request.bucket(bucket)).contents().stream()
                .mapToLong(S3Object::size).sum();
    }

    double requests() throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(endpoint().resolve("/minio/metrics/v3/api/requests")).build();
        return Appliance.sum(http.send(request, BodyHandlers.ofString()).body(), "minio_api_requests_total");
    }

    /** Returns the words that tell {@code target add} about a bucket, and writes its key into the folder. */
    List<String> targetOptions(String bucket, String endpoint, Path folder) throws IOException {
        return List.of("--type", "s3", "--bucket", bucket, "--endpoint", endpoint, "--ca", certificate().toString(),
                "--credentials", server().keyFile(folder));
    }

    @Override
    public void close() {
        s3.close();
        http.close();
        server.close();
    }
}
