package io.spillway.transfer.job;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.transfer.Finding;
import io.spillway.transfer.Tally;
import io.spillway.transfer.job.TransferJob.Phase;

/** The findings and sealed credentials of jobs in the directory, where every node has them. */
public final class JobStore {
    /** Findings of one kind that a phase lists by name. The directory is backed up often, and must stay small. */
    public static final int MAX_LISTED = 5000;
    private static final int PAGE_CHARS = 16 << 10;
    private static final int MAX_DETAIL = 500;

    private static final RowCodec<List<Finding>> FINDINGS = RowLayout.TRANSFER_FINDINGS.ofLines(
            row -> new Finding(Finding.Kind.valueOf(row.text("kind")), row.text("name"), row.text("detail")),
            finding -> List.of(finding.kind(), finding.name(),
                    finding.detail().substring(0, Math.min(finding.detail().length(), MAX_DETAIL))));
    private static final RowCodec<List<Map.Entry<String, String>>> CREDENTIALS = RowLayout.TRANSFER_CREDENTIALS.ofLines(
            row -> Map.entry(row.text("name"), row.text("value")), entry -> List.of(entry.getKey(), entry.getValue()));

    private final StateStore stateStore;

    /** @param stateStore must seal the secret kinds */
    public JobStore(StateStore stateStore) {
        this.stateStore = stateStore;
    }

    void remove(String id) throws ObjectStoreException {
        removeCredentials(id);
        for (String page : stateStore.list(FINDINGS.prefix() + id + "/").keySet()) {
            stateStore.delete(page);
        }
    }

    /** How many findings a tally has listed. */
    static long listed(Tally tally) {
        return tally.found().values().stream().mapToLong(number -> Math.min(number, MAX_LISTED)).sum();
    }

    /**
     * Stores findings ahead of the checkpoint that counts them. Pages are named by their first position, so a job that
     * repeats work after a crash replaces them.
     */
    void append(String id, Phase phase, long position, List<Finding> findings) throws ObjectStoreException {
        StringBuilder page = new StringBuilder();
        long first = position;
        for (int i = 0; i < findings.size(); i++) {
            page.append(FINDINGS.encode(List.of(findings.get(i)))).append('\n');
            if (page.length() >= PAGE_CHARS || i == findings.size() - 1) {
                stateStore.save("%s%s/%s/%09d".formatted(FINDINGS.prefix(), id, phase, first), page.toString());
                page.setLength(0);
                first = position + i + 1;
            }
        }
    }

    /** The findings that the job's checkpoint counts, in the order of the source. */
    List<Finding> findings(TransferJob job, Phase phase) {
        List<Finding> findings = new ArrayList<>();
        FINDINGS.under(job.id() + "/" + phase + "/").in(stateStore).all().forEach((position, page) -> {
            // Any other page was left by an attempt that never reached its checkpoint.
            if (Long.parseLong(position) == findings.size()) {
                findings.addAll(page);
            }
        });
        return findings.subList(0, (int) Math.min(findings.size(), listed(job.progress().of(phase))));
    }

    synchronized void saveCredentials(String id, Map<String, String> credentials) throws ObjectStoreException {
        CREDENTIALS.in(stateStore).put(id, List.copyOf(credentials.entrySet()));
    }

    /**
     * Returns a job's credentials; the map is empty if there are none or the master key cannot decrypt them, as after a
     * restore.
     */
    Map<String, String> credentials(String id) {
        return CREDENTIALS.in(stateStore).find(id).orElse(List.of()).stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    synchronized void removeCredentials(String id) throws ObjectStoreException {
        if (CREDENTIALS.in(stateStore).contains(id)) {
            CREDENTIALS.in(stateStore).delete(id);
        }
    }
}
