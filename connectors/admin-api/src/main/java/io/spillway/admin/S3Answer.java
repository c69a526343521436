package io.spillway.admin;

import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/** The body of a successful S3 response, and the key that signed the request. */
@Serdeable
public record S3Answer(String accessKeyId, String body) {
    /** Prefix of a bearer token that holds an S3 key: {@code s3:ID:SECRET}. */
    public static final String TENANT_TOKEN = "s3:";

    /** The texts of all leaf elements with this name. The gateway writes them without attributes or CDATA. */
    public List<String> texts(String element) {
        return Pattern.compile("<" + element + ">([^<]*)</").matcher(body).results()
                .map(match -> match.group(1).replace("&lt;", "<").replace("&gt;", ">").replace("&quot;", "\"")
                        .replace("&amp;", "&"))
                .toList();
    }

    /** The first such text, or an empty one. */
    public String text(String element) {
        return texts(element).stream().findFirst().orElse("");
    }

    /** The query parameter by which a browser saves an object as this file. */
    public static String attachment(String name) {
        return "response-content-disposition="
                + AdminClient.encode("attachment; filename*=UTF-8''" + AdminClient.encode(name));
    }

    /** Writes a leaf element for a request. */
    public static String element(String name, String text) {
        return "<" + name + ">" + text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;") + "</" + name
                + ">";
    }

    /**
     * This node's S3 endpoint.
     *
     * @param prefix to which the caller's access key is limited; empty for none
     * @param account the tenant's; empty for an administrator
     */
    @Serdeable
    public record S3Endpoint(String url, String prefix, List<String> storagePolicies, String account) {}

    /** A presigned URL. Disabling or deleting the access key revokes it. */
    @Serdeable
    public record PresignedUrl(String url, Instant expires, String accessKeyId) {}

    /**
     * One batch of a deletion by prefix. {@code cursor} continues it, and is empty at the end or after an
     * {@code error}.
     */
    @Serdeable
    public record DeletedBatch(int deleted, String cursor, @Nullable String error) {}

    /** Puts each element of the gateway's XML on its own line, without changing the text of any leaf. */
    public static String indent(String xml) {
        StringBuilder text = new StringBuilder();
        int depth = 0;
        Matcher tags = Pattern.compile("(<\\w+>[^<]*</\\w+>|<[^>]*/>)|(</\\w+>)|<\\w[^>]*>").matcher(xml);
        while (tags.find()) {
            depth -= tags.group(2) == null ? 0 : 1;
            text.repeat("  ", depth).append(tags.group()).append('\n');
            depth += tags.group(1) == null && tags.group(2) == null ? 1 : 0;
        }
        return text.toString();
    }
}
