package io.spillway.cluster.api.state;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The stored layouts of the row families of {@link StateKind}. The owner of a family binds its layout to a type, since
 * this module cannot see the owners' types.
 *
 * <p>A field that ends in {@code ?} may be absent, as in the rows of an earlier release. A last field that ends in
 * {@code *} takes the rest of the text. Readers ignore surplus fields, so any other layout can grow by optional fields
 * at its end. A layout without fields has a variable structure, which its codec defines.
 */
public enum RowLayout {
    // spotless:off
    RECALL("recall/ID", Notation.PROPERTIES),
    TRANSFER("transfer/ID", Notation.ENCODED_WORDS),
    OFFLOADED_SHARE("offload/ID", Notation.LINES, "job every text*"),
    TRANSFER_FINDINGS("transfer-findings/ID/PHASE/POSITION", Notation.ENCODED_WORDS, "kind name detail"),
    TRANSFER_CREDENTIALS("transfer-credentials/ID", Notation.ENCODED_WORDS, "name value"),
    SHARE_CREDENTIALS("share-credentials/ID", Notation.ENCODED_WORDS, "saved domain username password"),
    SURVEY("survey/ID", Notation.JSON),
    FREE_JOB("free-job/ID", Notation.ENCODED_WORDS),
    FREED_SPACE("freed/BUCKET/SHARE", Notation.ENCODED_WORDS, "folder files bytes jobs"),
    REHEARSAL("rehearsal/TARGET", Notation.VALUE),
    SELF_SERVICE_USE("self-service/PERIOD", Notation.WORDS, "day bytes"),
    ROLLBACK("rollback/ID", Notation.ESCAPED_LINES),
    COPY_JOB("copies/BUCKET", Notation.WORDS, "kind reason bucket begun state seen failed cursor*"),
    EVACUATION("evacuation/TARGET", Notation.WORDS, "state begun total left to*"),
    BACKUP_JOB("backup/job/ID", Notation.CBOR),
    RESTORE_JOB("restore-job/ID", Notation.CBOR),
    RECOVERY_TEST("recovery-test/job/ID", Notation.CBOR),
    RECOVERY_TEST_BUCKET("recovery-test/bucket/TARGET/BUCKET", Notation.CBOR),
    RECOVERY_TEST_SCHEDULE("recovery-test/last/TARGET", Notation.CBOR),
    CATCH_UP("catch-up/ID", Notation.CBOR),
    RECOVERY_POINTS("recovery-points/BUCKET/MONTH", Notation.WORDS, "days*"),
    SALVAGE("salvage/BUCKET", Notation.CBOR),
    BATCH("function-trigger/FUNCTION/batch/ID", Notation.JSON),
    JOB_ORDER("job/JOB", Notation.WORDS, "state rate"),
    UPKEEP_PROGRESS("job/JOB/NODE", Notation.WORDS, "begun ended container owner index counts reason*"),
    SWEEP("sweep/VOLUME", Notation.WORDS, "full from next cursor?"),
    SERVICE_MARK("service/ID", Notation.VALUE),
    DAMAGE("damaged/BUCKET/OWNER/INDEX", Notation.LINES, "since object text*"),
        UNLISTED_DAMAGE("unlisted-damage/NODE", Notation.VALUE),
    PROTECTED_BUCKET("protected/BUCKET", Notation.WORDS, "protection copies-since?"),
    ARCHIVE_RESTORE("restore/OBJECT", Notation.WORDS, "begun days asked speed end"),
    RESTORE_EVENT("restore-event/NAME/BUCKET/VERSION", Notation.WORDS, "requested key*"),
    BACKUP_VERDICT("audit/TARGET backups/verdict", Notation.LINES,
            "fingerprint at unreachable damaged fault skipped? skipped-at?"),
    PACKS_DOUBTED("audit/TARGET backups/packs-doubted", Notation.VALUE),
    LAST_BACKUP("backup/last/TARGET", Notation.VALUE),
    IMPORT_BACKUP("import-backup/BUCKET/TARGET", Notation.VALUE),
    TARGET_SEEN("backup/seen/TARGET", Notation.VALUE),
    RESTORE_CHECK("backup/checked/TARGET", Notation.VALUE),
    POLICY_BUDGET("budget/POLICY", Notation.TABS, "period begin unit amount state limit"),
    TARGET_BUDGET("used/NODE", Notation.WORDS, "target day day-bytes day-calls month-bytes month-calls"),
    PRESSURE("making-room/POLICY", Notation.LINES, "rule"),
    PRICE("price/TARGET", Notation.LINES),
    PROMISE("promised/POLICY", Notation.CBOR),
    ACTUAL("actual/POLICY/NODE", Notation.CBOR),
    LINE_SPEED("line/TARGET", Notation.WORDS,
            "at round-trip connection-upload connection-download upload download place*"),
    USAGE("usage/MONTH/PAGE", Notation.TABS, "account place policy currency sample"),
    SHARE_LINK("share-link/ID", Notation.LINES, "bucket account access-key expires key*"),
    DEAD_LETTER("function-dead-letter/FUNCTION/ID", Notation.JSON),
    SCHEDULE("function-trigger/FUNCTION/schedule/[CRON]", Notation.VALUE),
    DIVERGENCE("timeline-diverged/FINGERPRINT/EPOCH", Notation.VALUE),
    NODE_GENERATION("generation/NODE", Notation.VALUE),
    NODE_REVERT("reverted/NODE", Notation.VALUE),
    MISSING_MOUNTS("lacks-folders/NODE", Notation.VALUE),
    DENIED_MOUNTS("lacks-folders/denied/NODE", Notation.VALUE),
    AUDIT("audit/TARGET/PART", Notation.TABS, "fingerprint name value*"),
    CORRUPT_READ("corrupt/TARGET/BUCKET", Notation.VALUE),
    SAMPLES("statistics/RANGE/SLOT", Notation.WORDS),
    INITIAL_BUCKET("initial-bucket/BUCKET", Notation.VALUE),
    INVENTORY("s3-inventory/BUCKET/ID", Notation.VALUE),
    IAM_ENTITY("iam/document/ACCOUNT/ID", Notation.JSON),
    IAM_AUTHORS("iam/document/ACCOUNT/ID-authors", Notation.WORDS, "kind name record*"),
    FUNCTION("deployment/ACCOUNT/current/NAME", Notation.JSON),
    FUNCTION_VERSIONS("deployment/ACCOUNT/versions/NAME", Notation.JSON),
    FUNCTION_QUOTA("deployment/ACCOUNT/quota", Notation.JSON),
    ACTIVE_FUNCTION("function-trigger-index/FUNCTION", Notation.VALUE),
    ALERT_CHANNEL("alert-channel/NAME", Notation.JSON),
    ALERT_LOG("alert-log/CHANNEL", Notation.JSON);
    // spotless:on

    private final String pattern;
    private final Notation notation;
    @SuppressWarnings("ImmutableEnumChecker") // an immutable list
    private final List<String> fields;

    RowLayout(String pattern, Notation notation) {
        this(pattern, notation, "");
    }

    RowLayout(String pattern, Notation notation, String fields) {
        this.pattern = pattern;
        this.notation = notation;
        this.fields = fields.isEmpty() ? List.of() : Notation.WORDS.split(fields);
    }

    /** Returns the pattern of the rows' names, with the variable parts in capitals. */
    public String pattern() {
        return pattern;
    }

    public Notation notation() {
        return notation;
    }

    public List<String> fields() {
        return fields;
    }

    /** Creates a codec for rows that hold the declared fields once. The writer lists them in the declared order. */
    public <T> RowCodec<T> ofFields(BiFunction<String, RowFields, T> reader, Function<T, List<?>> writer) {
        return of((id, text) -> reader.apply(id, split(text)), value -> join(writer.apply(value)));
    }

    /** Creates a codec for rows that hold the declared fields on each line. */
    public <T> RowCodec<List<T>> ofLines(Function<RowFields, T> reader, Function<T, List<?>> writer) {
        return of((_, text) -> text.lines().map(this::split).map(reader).toList(),
                values -> values.stream().map(value -> join(writer.apply(value))).collect(Collectors.joining("\n")));
    }

    /** Creates a codec for markers, whose text is at most compared. */
    public RowCodec<String> ofText() {
        return of((_, text) -> text, text -> text);
    }

    public RowCodec<Long> ofNumber() {
        return of((_, text) -> Long.valueOf(text), Object::toString);
    }

    public RowCodec<Instant> ofTime() {
        return of((_, text) -> Instant.parse(text), Instant::toString);
    }

    /** Creates a codec for rows of variable structure. The decoder takes the row's ID and its text. */
    public <T> RowCodec<T> of(BiFunction<String, String, T> decoder, Function<T, String> encoder) {
        return new RowCodec<>(pattern.split("[A-Z]", 2)[0], decoder, encoder);
    }

    private RowFields split(String text) {
        List<String> values = notation.split(text, fields.getLast().endsWith("*") ? fields.size() : -1);
        requireFields(values.size());
        Map<String, String> named = new HashMap<>();
        for (int i = 0; i < fields.size(); i++) {
            named.put(fields.get(i).replace("?", "").replace("*", ""), i < values.size() ? values.get(i) : "");
        }
        return new RowFields(named);
    }

    /** Leaves out each value that is an empty {@link Optional}, which only trailing optional fields may be. */
    private String join(List<?> values) {
        List<Object> present = values.stream()
                .<Object>flatMap(value -> value instanceof Optional<?> optional ? optional.stream() : Stream.of(value))
                .toList();
        requireFields(present.size());
        return notation.join(present);
    }

    private void requireFields(int count) {
        if (count < fields.size() && !fields.get(count).endsWith("?")) {
            throw new IllegalArgumentException("the field " + fields.get(count) + " is missing");
        }
    }
}
