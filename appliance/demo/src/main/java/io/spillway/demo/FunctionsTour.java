package io.spillway.demo;

import java.awt.image.BufferedImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.imageio.ImageIO;

import io.spillway.cluster.api.account.CredentialsFile;
import software.amazon.awssdk.core.ResponseBytes;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Deploys the example functions, and fails unless each result is right. */
record FunctionsTour(Terminal terminal, SingleNode node, Path examples) implements Tour {
    private static final String BUCKET = DemoPolicy.BUCKET;
    private static final int PICTURES = 6;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Override
    public String run() throws Exception {
        Narration narration = terminal.narration();
        narration.runStep("Start a node", () -> node.start("--set", "prices.disks=20"));
        try (S3Client s3 = S3Connection.buildClient(appliance().s3Address(),
                CredentialsFile.read(terminal.folder().credentials()))) {
            s3.createBucket(request -> request.bucket(BUCKET));
            narration.runStep("Deploy two functions", () -> {
                deploy("thumbnail", "created:" + BUCKET + "/inbox/");
                deploy("tagger", "created:" + BUCKET + "/inbox/");
            });
            narration.runStep("Upload pictures and a note, without file extensions", () -> uploadSamples(s3));
            narration.runStep("Check the thumbnails and tags", () -> verifyThumbnails(s3));
            narration.runStep("Tier by tag", () -> tierOriginals(s3));
            narration.runStep("Deploy a function that writes a chargeback report", () -> showChargebackReport(s3));
            narration.runStep("Show the usage of each function", () -> terminal.printAndRun("function", "list"));
        }
        return "The functions produced thumbnails, tags and a report, and the tiered pictures are intact.";
    }

    @Override
    public ApplianceChild appliance() {
        return node.appliance();
    }

    @Override
    public void printNextSteps() throws DemoException, InterruptedException {
        appliance().printAddresses(terminal.narration(), terminal.commands());
    }

    @Override
    public void close() {
        node.close();
    }

    private void deploy(String name, String trigger, String... options) throws DemoException {
        terminal.printAndRun(Stream.concat(
                Stream.of("function", "deploy", examples.resolve(name + ".wasm"), "--name", name, "--on", trigger),
                Stream.of(options)).toArray());
    }

    private void uploadSamples(S3Client s3) throws IOException {
        put(s3, "inbox/file-0", RequestBody.fromString("Six Julia sets, 800 by 600 pixels.\n"));
        for (int number = 1; number <= PICTURES; number++) {
            put(s3, "inbox/file-" + number, RequestBody.fromBytes(juliaSet(number)));
        }
        terminal.narration().printLine("%d objects under %s/inbox/".formatted(PICTURES + 1, BUCKET));
    }

    private void verifyThumbnails(S3Client s3) throws Exception {
        await("the thumbnails", () -> list(s3, "thumbnails/").size() == PICTURES);
        for (S3Object object : list(s3, "thumbnails/")) {
            BufferedImage image = ImageIO.read(get(s3, object).asInputStream());
            if (image == null || image.getWidth() != 128) {
                throw new DemoException(object.key() + " is not a picture that is 128 pixels wide");
            }
            terminal.narration()
                    .printLine("%s  %d x %d pixels".formatted(object.key(), image.getWidth(), image.getHeight()));
        }
        await("the tags", () -> list(s3, "inbox/").stream()
                .noneMatch(object -> s3.getObjectTagging(request -> request.bucket(BUCKET).key(object.key())).tagSet()
                        .isEmpty()));
        terminal.printAndRun("object", "search", BUCKET, "tag:kind=image");
    }

    private void tierOriginals(S3Client s3) throws Exception {
        String policy = """
                apiVersion: spillway/v1
                policy: originals
                applies: { account: default, containers: [%s] }
                rules:
                  - name: pictures
                    when: '"kind" in object.tags && tag("kind") == "image"'
                    then: { tier: %s }
                """.formatted(BUCKET, DemoPolicy.TARGET);
        terminal.writePolicy(policy);
        node.addEncryptedTarget();
        terminal.printAndRun("policy", "apply", terminal.folder().policy(), "--yes");
        terminal.printAndRun("policy", "run", "originals", "--wait");
        terminal.printAndRun("object", "search", BUCKET, "file");
        long tiered = list(s3, "").stream().filter(object -> !object.storageClassAsString().equals("STANDARD")).count();
        if (tiered != PICTURES) {
            throw new DemoException(tiered + " objects were tiered instead of the " + PICTURES + " pictures");
        }
        for (int number = 1; number <= PICTURES; number++) {
            if (!Arrays.equals(juliaSet(number), get(s3, list(s3, "inbox/").get(number)).asByteArray())) {
                throw new DemoException("picture " + number + " has changed");
            }
        }
    }

    private void showChargebackReport(S3Client s3) throws Exception {
        deploy("chargeback", "schedule:0 1 1 * *", "--on", "created:" + BUCKET + "/report-now", "--env",
                "BUCKET=" + BUCKET);
        // Requests are metered every ten seconds, in a line without a place.
        await("the report", () -> {
            put(s3, "report-now", RequestBody.empty());
            return list(s3, "chargeback/").stream()
                    .anyMatch(report -> get(s3, report).asUtf8String().contains(",default,,,"));
        });
        S3Object report = list(s3, "chargeback/").getFirst();
        terminal.narration()
                .printLine("Uploading report-now produced " + report.key() + ":\n" + get(s3, report).asUtf8String());
    }

    private static void put(S3Client s3, String key, RequestBody body) {
        s3.putObject(request -> request.bucket(BUCKET).key(key), body);
    }

    private static ResponseBytes<?> get(S3Client s3, S3Object object) {
        return s3.getObjectAsBytes(request -> request.bucket(BUCKET).key(object.key()));
    }

    private static List<S3Object> list(S3Client s3, String prefix) {
        return s3.listObjectsV2(request -> request.bucket(BUCKET).prefix(prefix)).contents();
    }

    private void await(String what, BooleanSupplier done) throws DemoException, InterruptedException {
        long begin = System.nanoTime();
        while (!done.getAsBoolean()) {
            if (System.nanoTime() - begin > TIMEOUT.toNanos()) {
                throw new DemoException(what + " did not appear; the appliance's log is " + terminal.folder().log());
            }
            Thread.sleep(1000);
        }
    }

    private static byte[] juliaSet(int number) throws IOException {
        BufferedImage image = new BufferedImage(800, 600, BufferedImage.TYPE_INT_RGB);
        double real = 0.7885 * Math.cos(number);
        double imaginary = 0.7885 * Math.sin(number);
        for (int row = 0; row < image.getHeight(); row++) {
            for (int column = 0; column < image.getWidth(); column++) {
                double x = (column - 400) / 250.0;
                double y = (row - 300) / 250.0;
                int steps = 0;
                for (; steps < 50 && x * x + y * y < 4; steps++) {
                    double next = x * x - y * y + real;
                    y = 2 * x * y + imaginary;
                    x = next;
                }
                image.setRGB(column, row, steps * 0x020405);
            }
        }
        ByteArrayOutputStream png = new ByteArrayOutputStream();
        ImageIO.write(image, "png", png);
        return png.toByteArray();
    }
}
