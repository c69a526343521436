package io.spillway.tiering.keys;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;

import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.keys.AccountKeys;
import io.spillway.keys.RecoveryKey;
import io.spillway.keys.RecoveryKeyStore.RecoveryKeyState;

/**
 * Records that a restore from a target was rehearsed. A rehearsal may run on any machine and changes nothing outside
 * its folder, so it prints a receipt that the operator hands in. The receipt guards against a lost or outdated key. It
 * is no secret, and no defence against an operator who wants to skip the rehearsal.
 */
public record Rehearsals(ClusterId cluster, TargetRecords targets, AccountKeys keys, StateStore state) {
    private static final int RECEIPT_BYTES = 8;
    private static final RowCodec<String> RECEIPTS = RowLayout.REHEARSAL.of((_, text) -> text, text -> text);

    /** @param fingerprint identifies the location of the target */
    public static String computeReceipt(ClusterId cluster, String fingerprint,
            Optional<RecoveryKey.RecoveryPublicKey> key) {
        String facts = cluster + " " + fingerprint + " " + key.map(RecoveryKey.RecoveryPublicKey::hex).orElse("");
        return HexFormat.of().formatHex(Digests.sha256().digest(facts.getBytes(StandardCharsets.UTF_8)), 0,
                RECEIPT_BYTES);
    }

    private String expectedReceipt(TargetRecord target) {
        return computeReceipt(cluster, target.fingerprint(),
                keys.wrappingKey().map(RecoveryKeyState::publicHalf));
    }

    /** Stores a receipt, and returns false if it fits no target of the namespace under the current recovery key. */
    public boolean accept(NamespaceName namespace, String receipt) throws ObjectStoreException {
        for (TargetRecord target : targets.list()) {
            if (namespace.contains(target.name()) && expectedReceipt(target).equalsIgnoreCase(receipt.strip())) {
                RECEIPTS.in(state).put(target.name(), expectedReceipt(target));
                return true;
            }
        }
        return false;
    }

    /** Returns whether the target, or one of a pair, has a rehearsal under the current recovery key. */
    public boolean isRehearsed(String target) {
        return TargetRecords.members(target).stream().flatMap(name -> targets.find(name).stream())
                .anyMatch(
                        member -> RECEIPTS.in(state).find(member.name()).equals(Optional.of(expectedReceipt(member))));
    }
}
