package io.spillway.cli.common;

import java.util.HashMap;
import java.util.Map;

import io.spillway.admin.AccountAnswer.Share;
import io.spillway.cluster.api.text.DataSize;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Parses and formats quotas for the command line. */
public final class QuotaText {
    private QuotaText() {}

    /** Returns the given limits. Sizes are converted to bytes, and keywords are left for the appliance to interpret. */
    public static Map<String, String> parseLimits(CommandSpec spec, @Nullable String objects, @Nullable String bytes) {
        Map<String, String> limits = new HashMap<>();
        if (objects != null) {
            limits.put("objects", objects);
        }
        if (bytes != null) {
            try {
                limits.put("bytes", bytes.matches("[a-z]+") ? bytes : Long.toString(DataSize.parse(bytes).bytes()));
            } catch (IllegalArgumentException e) {
                throw new ParameterException(spec.commandLine(), "--bytes " + bytes + ": " + e.getMessage(), e);
            }
        }
        return limits;
    }

    public static String formatCount(Share share) {
        return share.has() + (share.may() == null ? "" : " / " + share.may());
    }

    public static String formatSize(Share share) {
        return new DataSize(share.has()) + (share.may() == null ? "" : " / " + new DataSize(share.may()));
    }
}
