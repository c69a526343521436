package io.spillway.share.free;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.job.JobState;
import io.spillway.transfer.Tally.Amount;
import io.spillway.transfer.TransferException.Refused;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The names of the safe files of jobs that only list. They can be millions, so they stay on the job's node. */
public record SafeLists(Path folder) {
    private static final int PAGE_BYTES = 256 << 10;

    /** A part of a list, and the offset of the next part. */
    public record Page(List<String> names, long next) {}

    boolean has(String job, long length) {
        return folder.resolve(job).toFile().length() >= length;
    }

    /** Writes names at an offset, each ended by a zero byte, and returns their number and length. */
    Amount write(String job, long offset, List<CheckedFile> files) throws IOException {
        byte[] bytes = files.stream().map(file -> file.name() + '\0').collect(Collectors.joining()).getBytes(UTF_8);
        try (var list = new RandomAccessFile(Files.createDirectories(folder).resolve(job).toFile(), "rwd")) {
            list.setLength(offset);
            list.seek(offset);
            list.write(bytes);
        }
        return new Amount(files.size(), bytes.length);
    }

    public Page read(FreeJob job, long offset) throws Refused {
        long length = job.progress().get(FreeProgress.Total.LISTED).bytes();
        if (!job.request().listOnly() || job.state() != JobState.DONE || !has(job.id(), length)) {
            throw new Refused("this node has no finished list of job " + job.id() + "; make one with --list");
        }
        if (offset < 0 || offset >= length) {
            return new Page(List.of(), length);
        }
        try (InputStream list = Files.newInputStream(folder.resolve(job.id()))) {
            list.skipNBytes(offset);
            String text = new String(list.readNBytes((int) Math.min(PAGE_BYTES, length - offset)), UTF_8);
            String whole = text.substring(0, text.lastIndexOf('\0') + 1);
            return new Page(List.of(whole.split("\0")), offset + whole.getBytes(UTF_8).length);
        } catch (IOException e) {
            throw new Refused("the list of job " + job.id() + " cannot be read: " + FileErrors.reason(e));
        }
    }

    void delete(String job) {
        boolean _ = folder.resolve(job).toFile().delete();
    }
}
