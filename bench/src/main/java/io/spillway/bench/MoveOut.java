package io.spillway.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Objects that move to an encrypted folder: how fast they go, and how soon the first bytes of one come from there, beside others that
 * have stayed. As many move before, and half of those are read, so that it is not the compiler that is measured.
 *
 * @param small how many small ones; there are far fewer large ones
 */
record MoveOut(Bed bed, long small) implements Scenario {
    private static final Size SMALL = Size.parse("16KiB");
    private static final Size LARGE = Size.parse("64MiB");
    private static final int SMALL_TO_A_LARGE = 160;
    private static final int SMALL_TO_A_PLAIN = 5;
    private static final Size PACK = Size.parse("16MiB");
    private static final int AT_ONCE = 4;
    private static final int MOST_LARGE = 25;
    private static final Size BEGINNING = Size.parse("4KiB");
    private static final int TURNS = 10;
    private static final int READS_IN_A_TURN = 200;
    private static final Duration LONGEST = Duration.ofMinutes(5);

    private record Cell(Size size, long objects) {
        String moved() {
            return "move-" + size.bytes();
        }

        String stayed() {
            return "stay-" + size.bytes();
        }
    }

    @Override
    public void round(Report report) throws IOException, InterruptedException {
        bed.withFolder("data", data -> {
            List<Path> files;
            try (Appliance appliance = bed.start(data, Tier.AT_ONCE.toArray(String[]::new))) {
                Measurement _ = put(appliance.load("plain"), new Cell(SMALL, Math.ceilDiv(small, SMALL_TO_A_PLAIN)),
                        new Body(SMALL.bytes()));
                files = Folders.chunks(data.resolve("volume"));
                bed.warmUp(appliance);
                bed.withFolder("tier", folder -> move(appliance, folder, report));
            }
            bed.withFolder("plain", folder -> report.add(plainly(files, folder)));
        });
    }

    /** What any program must ask of the system to pack chunk files: no directory, no checksum and no encryption. */
    private static Measurement plainly(List<Path> files, Path folder) throws IOException, InterruptedException {
        int packed = Math.toIntExact(PACK.bytes() / SMALL.bytes());
        Measurement packs = new Load("packs", AT_ONCE, Math.ceilDiv(files.size(), packed), LONGEST,
                OptionalLong.of(ProcessHandle.current().pid()))
                .run(() -> new DiskBaseline(folder).packs(files, packed));
        return new Measurement("the plain disk packs and removes files of " + SMALL, files.size(), packs.bytes(),
                packs.seconds(), packs.errors(), new Latencies(), packs.server());
    }

    private void move(Appliance appliance, Path folder, Report report) throws IOException, InterruptedException {
        Tier tier = Tier.of(bed.launcher(), appliance.data(), folder);
        double command = tier.secondsOfACommand();
        Cell warmUp = new Cell(SMALL, small);
        Measurement warm = put(appliance.load("warm-up-move"), warmUp, new Body(SMALL.bytes()));
        Tier.Run _ = tier.moveEverything("warm-up-move");
        Measurement _ = new Load("warm-up", 4, small / 2, LONGEST, OptionalLong.empty())
                .run(beginnings(appliance, warmUp, "cold", "warm-up-move", warm).clients());
        for (Cell cell : List.of(new Cell(SMALL, small),
                new Cell(LARGE, Math.clamp(small / SMALL_TO_A_LARGE, 1, MOST_LARGE)))) {
            Body body = new Body(cell.size().bytes());
            Measurement put = put(appliance.load(cell.moved()), cell, body);
            Measurement stayed = put(appliance.load(cell.stayed()),
                    new Cell(cell.size(), Math.min(cell.objects(), TURNS * READS_IN_A_TURN)), body);
            report.add(out(appliance, tier, cell, put, command));
            new ByTurns(beginnings(appliance, cell, "local", cell.stayed(), stayed),
                    beginnings(appliance, cell, "cold", cell.moved(), put)).run(TURNS, report);
        }
    }

    private static Measurement put(S3Load s3, Cell cell, Body body) throws IOException, InterruptedException {
        s3.createBucket();
        return new Load("to be read", 4, cell.objects(), LONGEST, OptionalLong.empty()).run(() -> s3.puts(body));
    }

    private static ByTurns.Side beginnings(Appliance appliance, Cell cell, String where, String bucket,
            Measurement put) throws IOException {
        S3Load s3 = appliance.load(bucket);
        Body body = new Body(cell.size().bytes());
        return new ByTurns.Side(
                new Load("GET the first %s of %s, %s, 1 client".formatted(BEGINNING, cell.size(), where),
                        1, READS_IN_A_TURN, LONGEST, OptionalLong.of(appliance.pid())),
                () -> s3.getsOfBeginnings(body, put.operations(), BEGINNING));
    }

    /** The start of the command's own virtual machine is taken off. */
    private static Measurement out(Appliance appliance, Tier tier, Cell cell, Measurement put, double command)
            throws IOException, InterruptedException {
        ProcessUsage before = ProcessUsage.of(appliance.pid());
        ProcessUsage.forgetPeak(appliance.pid());
        Tier.Run run = tier.moveEverything(cell.moved());
        if (run.due() != put.operations()) {
            throw new IOException("the run moved " + run.due() + " objects instead of " + put.operations());
        }
        return new Measurement("move %s to a folder and let go".formatted(cell.size()), put.operations(), put.bytes(),
                Math.max(run.seconds() - command, 0.001), 0, new Latencies(),
                Optional.of(ProcessUsage.of(appliance.pid()).since(before)));
    }
}
