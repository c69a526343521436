package io.spillway.replication.protocol;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.SiteReplicaVerifier.Copy;
import io.spillway.cluster.api.verdict.Depth;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.DivergentChange;
import io.spillway.cluster.directory.Metachunk;
import io.spillway.cluster.directory.ObjectHead;
import io.spillway.cluster.directory.SealedSite.Role;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.Section.Check;
import io.spillway.cluster.directory.Section.Item;
import io.spillway.cluster.directory.Section.LateSlot;
import io.spillway.cluster.directory.Section.Standing;
import io.spillway.cluster.store.ArrivingChunks.Piece;
import io.spillway.line.Lane;
import io.spillway.replication.status.Coverage;
import io.spillway.replication.status.DrillReport;
import io.spillway.replication.status.ReplicationRules;
import io.spillway.replication.status.VerificationReport;

/** The primary's requests and the secondary's responses. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "@")
@JsonSubTypes({@JsonSubTypes.Type(value = Message.Heartbeat.class, name = "beat"),
        @JsonSubTypes.Type(value = Message.Accounts.class, name = "accounts"),
        @JsonSubTypes.Type(value = Message.GetContainerState.class, name = "where"),
        @JsonSubTypes.Type(value = Message.ApplySection.class, name = "take"),
        @JsonSubTypes.Type(value = Message.RollBack.class, name = "go-back"),
        @JsonSubTypes.Type(value = Message.Compare.class, name = "compare"),
        @JsonSubTypes.Type(value = Message.Compared.class, name = "compared"),
        @JsonSubTypes.Type(value = Message.Bytes.class, name = "bytes"),
        @JsonSubTypes.Type(value = Message.Pieces.class, name = "pieces"),
        @JsonSubTypes.Type(value = Message.Received.class, name = "received"),
        @JsonSubTypes.Type(value = Message.Preview.class, name = "preview"),
        @JsonSubTypes.Type(value = Message.StartFetching.class, name = "start-fetching"),
        @JsonSubTypes.Type(value = Message.OfferPrimaryRole.class, name = "offer"),
        @JsonSubTypes.Type(value = Message.SiteState.class, name = "heard"),
        @JsonSubTypes.Type(value = Message.AccountsApplied.class, name = "adopted"),
        @JsonSubTypes.Type(value = Message.ContainerState.class, name = "stands"),
        @JsonSubTypes.Type(value = Message.MissingVersions.class, name = "lacks"),
        @JsonSubTypes.Type(value = Message.Unreadable.class, name = "unreadable"),
        @JsonSubTypes.Type(value = Message.RemoteLocations.class, name = "places"),
        @JsonSubTypes.Type(value = Message.TargetKeys.class, name = "target-keys"),
        @JsonSubTypes.Type(value = Message.KeyReport.class, name = "key-report"),
        @JsonSubTypes.Type(value = Message.Ack.class, name = "here"),
        @JsonSubTypes.Type(value = Message.FetchLateVersion.class, name = "lend"),
        @JsonSubTypes.Type(value = Message.LateVersion.class, name = "lent"),
        @JsonSubTypes.Type(value = Message.FetchLateBytes.class, name = "lend-bytes"),
        @JsonSubTypes.Type(value = Message.BeginDrill.class, name = "drill"),
        @JsonSubTypes.Type(value = Message.DrillResult.class, name = "drilled"),
        @JsonSubTypes.Type(value = Message.ListDivergent.class, name = "list-left"),
        @JsonSubTypes.Type(value = Message.DivergentVersions.class, name = "left-page"),
        @JsonSubTypes.Type(value = Message.ReadDivergent.class, name = "read-left"),
        @JsonSubTypes.Type(value = Message.DivergentPiece.class, name = "left-piece"),
        @JsonSubTypes.Type(value = Message.DropDivergent.class, name = "drop-left"),
        @JsonSubTypes.Type(value = Message.ListChanges.class, name = "list-changes"),
        @JsonSubTypes.Type(value = Message.ChangePage.class, name = "change-page"),
        @JsonSubTypes.Type(value = Message.ResolveChanges.class, name = "settle-changes"),
        @JsonSubTypes.Type(value = Message.VerifySiteReplicas.class, name = "look-at-copies"),
        @JsonSubTypes.Type(value = Message.SiteReplicaVerdicts.class, name = "copies"),
        @JsonSubTypes.Type(value = Message.Settings.class, name = "settings"),
        @JsonSubTypes.Type(value = Message.Failed.class, name = "failed")})
public sealed interface Message {
    /** A request from the primary. */
    sealed interface SiteRequest extends Message {}

    /** A request about one container. */
    sealed interface ContainerRequest extends SiteRequest {
        ContainerRef container();
    }

    /** A response from the secondary. */
    sealed interface Response extends Message {}

    /**
     * The heartbeat, sent every second.
     *
     * @param complete the recovery point: the secondary has every earlier change, except late objects
     * @param finding the result of the secondary's switchover request, if any
     * @param marks absent below format level 26, which is how such a primary is recognized
     * @param blocked the object that each of the first blocked buckets waits for; absent below format level 27
     */
    record Heartbeat(ClusterId site, Role role, long epoch, Instant complete, Optional<SwitchoverVerdict> finding,
            Optional<TimelineMarks> marks, Optional<Map<String, String>> blocked) implements SiteRequest {}

    /**
     * The response to a {@link Heartbeat} or an {@link OfferPrimaryRole}, which describes the responding site.
     *
     * @param wish its pending switchover request
     * @param left the number of its divergent objects
     * @param readable the fingerprints of the targets that it reads, by name
     * @param level its format level; absent at format 23
     * @param changes its divergent metadata changes; absent at format 23
     * @param marks absent below format level 26
     */
    record SiteState(Role role, long epoch, Optional<SwitchoverRequest> wish, long left, Map<String, String> readable,
            Optional<Integer> level, Optional<DivergentChange.Count> changes,
            Optional<TimelineMarks> marks) implements Response {}

    /**
     * The secondary's request to become primary.
     *
     * @param number distinguishes it from earlier requests
     * @param accepted the names of the losses that the operator accepts; absent from releases that have none
     */
    record SwitchoverRequest(long number, SwitchoverMode terms, Optional<List<String>> accepted) {
        /** An earlier release has no way to accept a loss, and has warned its operator instead. */
        public boolean accepts(String loss) {
            return accepted.map(names -> names.contains(loss)).orElse(true);
        }
    }

    /** Whether a switchover happens at once or after verification. */
    enum SwitchoverMode {
        NOW, AFTER_COMPARISON
    }

    /**
     * The result of the verification before a switchover. It has neither report nor refusal while that runs.
     *
     * @param proof the report that lets the switchover proceed
     */
    record SwitchoverVerdict(long wish, Optional<VerificationReport> proof, Optional<String> refusal) {
        public static SwitchoverVerdict underWay(long wish) {
            return new SwitchoverVerdict(wish, Optional.empty(), Optional.empty());
        }

        public static SwitchoverVerdict refusal(long wish, String reason) {
            return new SwitchoverVerdict(wish, Optional.empty(), Optional.of(reason));
        }
    }

    /**
     * Announces the primary's buckets.
     *
     * @param as its epoch and position; older messages are rejected afterwards
     * @param containers the replicated containers
     * @param others the primary's other containers; one on neither list was deleted
     * @param patterns select the containers to replicate
     * @param strict the only buckets that a release below format level 27 would keep in order
     * @param targetKeys the encryption keys of targets, if both sites read any
     * @param coverage the buckets that are not sent; absent from releases below format level 27
     * @param rootKey the ID and fingerprint of the sender's root key
     * @param rules absent below format level 27
     */
    record Accounts(AccountsVersion as, List<ContainerEntry> containers, List<ContainerRef> others,
            List<String> patterns, List<String> strict, Optional<String> targetKeys, Optional<Coverage> coverage,
            Optional<String> rootKey, Optional<ReplicationRules> rules) implements SiteRequest {
        /** The release of format 26 requires these fields. Without the flag it would delete its access keys. */
        @JsonAnyGetter
        public Map<String, Object> fieldsForFormat26() {
            return Map.of("keys", List.of(), "limits", Map.of(), "bucketsOnly", true);
        }

        @Override
        public String toString() {
            return "the accounts as of " + as;
        }
    }

    /**
     * The version of an {@link Accounts} message.
     *
     * @param position the position in the log of accounts and containers
     */
    record AccountsVersion(long epoch, long position) {
        public boolean isBefore(AccountsVersion other) {
            return epoch < other.epoch || epoch == other.epoch && position < other.position;
        }
    }

    /**
     * The response to {@link Accounts}.
     *
     * @param problems the failures, by container name
     * @param kept the names of containers that the primary has deleted and the secondary retains
     * @param copies containers that are no longer replicated and that the secondary retains
     * @param rootKey the ID and fingerprint of the secondary's root key
     */
    record AccountsApplied(Map<String, String> problems, List<String> kept,
            List<ContainerRef> copies, Optional<String> rootKey) implements Response {
        public AccountsApplied withRootKey(Optional<String> id) {
            return new AccountsApplied(problems, kept, copies, id);
        }
    }

    record Settings(SettingsMessage body) implements SiteRequest, Response {}

    /** Requests a container's replication state. */
    record GetContainerState(ContainerRef container) implements ContainerRequest {}

    /**
     * Asks the secondary to apply a section of changes.
     *
     * @param targets the fingerprints of the targets in which the primary may delete
     */
    record ApplySection(ContainerRef container, Section section, Set<String> targets) implements ContainerRequest {}

    /** Asks the former primary to roll a container back to the position at which the sites diverged. */
    record RollBack(ContainerRef container, long position) implements ContainerRequest {}

    /** Asks the secondary to summarize the same range of slots, for comparison. */
    record Compare(ContainerRef container, Check check) implements ContainerRequest {}

    /**
     * The response to {@link Compare}.
     *
     * @param there the secondary's summary, which is comparable only at the same position
     */
    record Compared(Check there) implements Response {}

    /**
     * A container's replication state at the secondary.
     *
     * @param late the first slots whose data has not arrived
     * @param most the maximum bytes of a section
     */
    record ContainerState(Standing standing, List<LateSlot> late, int most) implements Response {}

    /**
     * The section was not applied, because the data of these versions must be sent first.
     *
     * @param streams the maximum concurrent {@link Pieces}
     */
    record MissingVersions(List<MissingVersion> versions, int streams) implements Response {}

    /** Asks which bytes a later section will lack, and changes nothing. The answer is {@link MissingVersions}. */
    record Preview(ContainerRef container, List<Item.Version> versions,
            Set<String> targets) implements ContainerRequest {}

    /** Pieces of object data, which may arrive out of order or twice. Their bytes follow the CBOR. */
    record Pieces(ContainerRef container, List<Part> parts, @JsonIgnore ByteBuffer bytes) implements ContainerRequest {
        /** Four blocks, which are checked as they are read. */
        public static final int MAX_BYTES = 1 << 20;
        /** Forty streams fill 1 Gbit/s at 250 ms. */
        public static final int BASE_STREAMS = Math.min(40, Lane.MAX_STREAMS);
        /** The maximum concurrent streams of this node. A large server's 160 fill 10 Gbit/s at 60 ms. */
        public static final int STREAMS = Math.max(BASE_STREAMS, Lane.MAX_STREAMS * 5 / 8);

        public record Part(VersionId version, Piece piece, int length) {}
    }

    /**
     * Answers {@link Pieces}.
     *
     * @param early whether a piece was refused, and has to come again after those before it
     * @param failed versions that could not be stored
     */
    record Received(boolean early, List<Reason> failed) implements Response {}

    /** Asks a site that cannot be dialled to poll for {@link Pieces}. */
    record StartFetching() implements SiteRequest {}

    /** The section was not applied, because the secondary cannot read these versions in their shared target now. */
    record Unreadable(List<Reason> versions) implements Response {}

    record Reason(VersionId version, String reason) {}

    /**
     * The encryption keys of targets, for a secondary that cannot read them. A key may be newer than the last
     * {@link Accounts}.
     *
     * @param shredded an account whose keys are all to be destroyed. The response is a {@link KeyReport}; releases
     *        below format level 27 send {@link Ack}
     */
    record TargetKeys(String keys, Optional<AccountName> shredded) implements SiteRequest {
        @Override
        public String toString() {
            return "the keys of targets";
        }
    }

    /**
     * The locations of an object's metachunks in a target that both sites read. The response is {@link Ack}, with
     * their count.
     */
    record RemoteLocations(ContainerRef container, ObjectKey key, VersionId version, List<Metachunk> metachunks)
            implements
                ContainerRequest {}

    /**
     * A version whose data the secondary needs.
     *
     * @param staged the metachunks that it has, up to the first gap
     */
    record MissingVersion(VersionId version, int staged) {}

    /** The response to {@link FetchLateBytes}. Its bytes travel behind the CBOR, see {@link MessageFormat}. */
    record Bytes(ContainerRef container, VersionId version, Piece piece,
            @JsonIgnore ByteBuffer bytes) implements Response {}

    /** An acknowledgement with the count of the items processed. */
    record Ack(long bytes) implements Response {}

    /** Offers the primary role to the secondary, after the sender has stopped writes and sent all changes. */
    record OfferPrimaryRole(long epoch) implements SiteRequest {}

    /**
     * Requests from the former primary a version whose data never reached the promoted site.
     *
     * @param level the sender's format level, without which the release of format 26 withholds encrypted versions
     */
    record FetchLateVersion(ContainerRef container, ObjectKey key, VersionId slot,
            int level) implements ContainerRequest {}

    /**
     * The response to {@link FetchLateVersion}.
     *
     * @param version empty if the former primary lacks it too
     * @param keys the account's keys, if the version is encrypted
     */
    record LateVersion(Optional<Item.Version> version, Optional<String> keys) implements Response {
        @Override
        public String toString() {
            return "lent " + version;
        }
    }

    /**
     * Requests a piece of a {@link LateVersion} version. The response is {@link Bytes}.
     *
     * @param offset the metachunk's offset in the object
     * @param at the piece's offset in the metachunk
     */
    record FetchLateBytes(ContainerRef container, Item.Version version, long offset,
            long at) implements ContainerRequest {}

    /**
     * Starts a failover drill at the secondary, or polls for its result.
     *
     * @param knownLosses present if only the objects known to be lost are wanted. An earlier release runs a whole drill,
     *     which names them too.
     * @param depth how much data to read; by default none with {@code knownLosses}, and otherwise a sample. Releases
     *        below format level 27 ignore it.
     */
    record BeginDrill(long number, Optional<Boolean> knownLosses, Optional<Depth> depth) implements SiteRequest {}

    /**
     * The response to {@link BeginDrill}.
     *
     * @param certificate the report, or empty while the drill runs
     */
    record DrillResult(Optional<DrillReport> certificate) implements Response {}

    /** Requests a page of the secondary's divergent versions. */
    record ListDivergent(DivergenceQuery wanted, Optional<DivergenceCursor> after) implements SiteRequest {}

    record DivergentVersions(DivergencePage page) implements Response {}

    /** Asks for the metadata changes that the secondary rolled back. */
    record ListChanges(DivergenceQuery wanted, DivergentChangePage.Cursor after) implements SiteRequest {}

    record ChangePage(DivergentChangePage page) implements Response {}

    /** The primary has merged the locks of these changes, or an operator has resolved them. */
    record ResolveChanges(ContainerRef container, List<Long> ids,
            DivergentChange.Scope scope) implements ContainerRequest {}

    /**
     * Requests a piece of a divergent version, from a byte offset.
     *
     * @param level the sender's format level, without which the release of format 26 withholds encrypted versions
     */
    record ReadDivergent(ContainerRef container, ContainerName bucket, ObjectKey key, VersionId version, long from,
            int level) implements SiteRequest {}

    /**
     * A piece of a divergent version.
     *
     * @param keys the server-side encryption keys, with the first piece of an encrypted version
     * @param settings the bucket's settings, with the empty piece at the end
     */
    @SuppressWarnings("ArrayRecordComponent") // sent once, never compared
    record DivergentPiece(ObjectHead head, Instant modified, byte[] bytes, Optional<String> keys,
            Optional<Section.Settings> settings) implements Response {}

    /** Deletes divergent versions that an operator has dropped, or that the primary has recovered ({@code taken}). */
    record DropDivergent(ContainerRef container, List<VersionId> versions, boolean taken) implements ContainerRequest {}

    /**
     * Asks the secondary to verify retained site replicas. The response may cover only the first few.
     *
     * @param read the bytes of the first version that earlier calls verified
     */
    record VerifySiteReplicas(ContainerRef container, List<CopyClaim> versions,
            long read) implements ContainerRequest {}

    /**
     * The response to {@link VerifySiteReplicas}.
     *
     * @param read the bytes of the next version that are verified so far
     */
    record SiteReplicaVerdicts(List<Copy> copies, long read) implements Response {}

    /**
     * Confirms that the secondary has no encryption key of an account left.
     *
     * @param destroyed the IDs of those that it has destroyed
     */
    record KeyReport(Set<String> destroyed) implements Response {}

    record Failed(String reason) implements Response {}
}
