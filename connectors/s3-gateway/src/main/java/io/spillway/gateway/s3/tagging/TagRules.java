package io.spillway.gateway.s3.tagging;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import io.spillway.cluster.api.object.Tags;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.request.Headers;
import io.spillway.gateway.s3.request.PercentCoding;
import io.spillway.gateway.s3.request.Query;
import io.spillway.gateway.s3.xml.XmlInput;

/**
 * Validates object and bucket tags, with S3's error codes and messages. S3 counts characters in UTF-16, as Java does.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonS3/latest/userguide/object-tagging.html">Object tagging</a>
 */
public enum TagRules {
    OBJECT(10, "Object tags cannot be greater than 10", "Your TagKey cannot be prefixed with aws:"), //
    BUCKET(50, "Bucket tag count cannot be greater than 50", "System tags cannot be added/updated by requester");

    public static final String HEADER = "x-amz-tagging";

    private final int maxTags;
    private final String tooMany;
    private final String reserved;

    TagRules(int maxTags, String tooMany, String reserved) {
        this.maxTags = maxTags;
        this.tooMany = tooMany;
        this.reserved = reserved;
    }

    private record Tag(String key, String value) {}

    /** Parses the tagging header of a new object. */
    public static Tags ofNewObject(Headers headers) throws S3Exception {
        Optional<String> header = headers.getSingleValue(HEADER);
        return header.isEmpty() ? Tags.NONE : OBJECT.validate(parseTaggingHeader(header.get()));
    }

    private static List<Tag> parseTaggingHeader(String header) throws S3Exception {
        try {
            Query pairs = Query.parse(header);
            return pairs.names().stream().map(name -> new Tag(name, pairs.get(name).orElse(""))).toList();
        } catch (S3Exception _) {
            throw S3Exception.invalidArgument(HEADER, header,
                    "The header 'x-amz-tagging' shall be encoded as UTF-8 then"
                            + " URLEncoded URL query parameters without tag name duplicates.");
        }
    }

    /** Converts a form's {@code Tagging} document to the value of {@code x-amz-tagging}. */
    public static String asHeader(byte[] document) throws S3Exception {
        return OBJECT.read(document).pairs().entrySet().stream()
                .map(tag -> PercentCoding.encode(tag.getKey()) + "=" + PercentCoding.encode(tag.getValue()))
                .collect(Collectors.joining("&"));
    }

    /** The tags in the {@code Tags} element of a CreateBucket request. */
    public static Tags ofNewBucket(XmlInput xml) throws S3Exception {
        return BUCKET.validate(readTagSet(xml));
    }

    /** The tags that a {@code Tagging} document names. */
    Tags read(byte[] document) throws S3Exception {
        Optional<List<Tag>> tags = Optional.empty();
        XmlInput xml = XmlInput.open(document, "Tagging");
        while (xml.nextChild()) {
            if (!xml.name().equals("TagSet") || tags.isPresent()) {
                throw XmlInput.malformed("a Tagging holds one TagSet and nothing else");
            }
            tags = Optional.of(readTagSet(xml));
        }
        return validate(tags.orElseThrow(() -> XmlInput.malformed("a Tagging needs a TagSet")));
    }

    private static List<Tag> readTagSet(XmlInput xml) throws S3Exception {
        List<Tag> tags = new ArrayList<>();
        while (xml.nextChild()) {
            if (!xml.name().equals("Tag")) {
                throw XmlInput.malformed("unknown element " + xml.name());
            }
            Map<String, String> parts = new LinkedHashMap<>();
            while (xml.nextChild()) {
                String name = xml.name();
                if (!(name.equals("Key") || name.equals("Value")) || parts.put(name, xml.text()) != null) {
                    throw XmlInput.malformed("a Tag holds one Key and one Value");
                }
            }
            if (parts.size() != 2) {
                throw XmlInput.malformed("a Tag needs a Key and a Value");
            }
            tags.add(new Tag(parts.getOrDefault("Key", ""), parts.getOrDefault("Value", "")));
        }
        return tags;
    }

    private Tags validate(List<Tag> tags) throws S3Exception {
        if (tags.size() > maxTags) {
            throw new S3Exception(S3ErrorCode.BAD_REQUEST, tooMany);
        }
        Map<String, String> pairs = new LinkedHashMap<>();
        for (Tag tag : tags) {
            if (!Tags.isValidKey(tag.key)) {
                throw invalid("The TagKey you have provided is invalid", tag);
            }
            if (Tags.isReserved(tag.key)) {
                throw invalid(reserved, tag);
            }
            if (!Tags.isValidValue(tag.value)) {
                throw invalid("The TagValue you have provided is invalid", tag).withDetail("TagValue", tag.value);
            }
            if (pairs.put(tag.key, tag.value) != null) {
                throw invalid("Cannot provide multiple Tags with the same key", tag);
            }
        }
        return new Tags(pairs);
    }

    private static S3Exception invalid(String message, Tag tag) {
        return new S3Exception(S3ErrorCode.INVALID_TAG, message).withDetail("TagKey", tag.key);
    }
}
