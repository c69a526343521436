package io.spillway.replication.status;

/**
 * A setting of the primary that the secondary does not have in the same form.
 *
 * @param setting such as {@code policies/archive}
 * @param blocking whether a failover would lose or open something; otherwise the secondary has chosen its own
 */
public record SettingDifference(String setting, String reason, boolean blocking) {
    @Override
    public String toString() {
        return setting + ": " + reason;
    }
}
