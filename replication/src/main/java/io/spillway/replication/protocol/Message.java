package io.spillway.replication.protocol;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.spillway.cluster.account.SealedAccessKeys.SharedKey;
import io.spillway.cluster.api.account.Limit;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ClusterId;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.transition.SiteCopies.Copy;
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
import io.spillway.replication.status.DrillReport;
import io.spillway.replication.status.VerificationReport;

/** The primary's requests and the secondary's responses. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "@")
@JsonSubTypes({@JsonSubTypes.Type(value = Message.Beat.class, name = "beat"),
        @JsonSubTypes.Type(value = Message.Accounts.class, name = "accounts"),
        @JsonSubTypes.Type(value = Message.Functions.class, name = "functions"),
        @JsonSubTypes.Type(value = Message.MissingRows.class, name = "missing-rows"),
        @JsonSubTypes.Type(value = Message.Where.class, name = "where"),
        @JsonSubTypes.Type(value = Message.Take.class, name = "take"),
        @JsonSubTypes.Type(value = Message.GoBack.class, name = "go-back"),
        @JsonSubTypes.Type(value = Message.Compare.class, name = "compare"),
        @JsonSubTypes.Type(value = Message.Compared.class, name = "compared"),
        @JsonSubTypes.Type(value = Message.Bytes.class, name = "bytes"),
        @JsonSubTypes.Type(value = Message.Pieces.class, name = "pieces"),
        @JsonSubTypes.Type(value = Message.Received.class, name = "received"),
        @JsonSubTypes.Type(value = Message.Preview.class, name = "preview"),
        @JsonSubTypes.Type(value = Message.StartFetching.class, name = "start-fetching"),
        @JsonSubTypes.Type(value = Message.Offer.class, name = "offer"),
        @JsonSubTypes.Type(value = Message.Heard.class, name = "heard"),
        @JsonSubTypes.Type(value = Message.Adopted.class, name = "adopted"),
        @JsonSubTypes.Type(value = Message.Stands.class, name = "stands"),
        @JsonSubTypes.Type(value = Message.Lacks.class, name = "lacks"),
        @JsonSubTypes.Type(value = Message.Unreadable.class, name = "unreadable"),
        @JsonSubTypes.Type(value = Message.Places.class, name = "places"),
        @JsonSubTypes.Type(value = Message.TargetKeys.class, name = "target-keys"),
        @JsonSubTypes.Type(value = Message.Here.class, name = "here"),
        @JsonSubTypes.Type(value = Message.Lend.class, name = "lend"),
        @JsonSubTypes.Type(value = Message.Lent.class, name = "lent"),
        @JsonSubTypes.Type(value = Message.LendBytes.class, name = "lend-bytes"),
        @JsonSubTypes.Type(value = Message.BeginDrill.class, name = "drill"),
        @JsonSubTypes.Type(value = Message.Drilled.class, name = "drilled"),
        @JsonSubTypes.Type(value = Message.ListLeft.class, name = "list-left"),
        @JsonSubTypes.Type(value = Message.LeftPage.class, name = "left-page"),
        @JsonSubTypes.Type(value = Message.ReadLeft.class, name = "read-left"),
        @JsonSubTypes.Type(value = Message.LeftPiece.class, name = "left-piece"),
        @JsonSubTypes.Type(value = Message.DropLeft.class, name = "drop-left"),
        @JsonSubTypes.Type(value = Message.ListChanges.class, name = "list-changes"),
        @JsonSubTypes.Type(value = Message.ChangePage.class, name = "change-page"),
        @JsonSubTypes.Type(value = Message.SettleChanges.class, name = "settle-changes"),
        @JsonSubTypes.Type(value = Message.LookAtCopies.class, name = "look-at-copies"),
        @JsonSubTypes.Type(value = Message.Copies.class, name = "copies"),
        @JsonSubTypes.Type(value = Message.Settings.class, name = "settings"),
        @JsonSubTypes.Type(value = Message.Failed.class, name = "failed")})
public sealed interface Message {
    /** What the writing site says. */
    sealed interface Said extends Message {}

    /** A request about one container. */
    sealed interface OfContainer extends Said {
        ContainerRef container();
    }

    /** What the other one answers. */
    sealed interface Answered extends Message {}

    /**
     * Said each second.
     *
     * @param complete up to which time the other site has everything that waits for no bytes
     * @param finding what has come of the other site's wish, if it has one
     */
    record Beat(ClusterId site, Role role, long epoch, Instant complete, Optional<Finding> finding,
            Optional<TimelineMarks> marks) implements Said {}

    /**
     * Answers any {@link Beat} and {@link Offer}.
     *
     * @param wish for the writes, if somebody there has asked for them
     * @param left objects that were left behind there
     * @param readable fingerprints of the targets that are read there, by name
     * @param level the format level there; absent from a site of format 23
     * @param changes divergent metadata changes that are kept there; absent from a site of format 23
     */
    record Heard(Role role, long epoch, Optional<Wish> wish, long left, Map<String, String> readable,
            Optional<Integer> level, Optional<DivergentChange.Count> changes,
            Optional<TimelineMarks> marks) implements Answered {}

    /** @param number tells it from earlier ones */
    record Wish(long number, Terms terms) {}

    /** When the writes are wanted. */
    enum Terms {
        NOW, AFTER_COMPARISON
    }

    /**
     * What has come of a wish for the writes after a comparison; neither proof nor refusal while that is under way.
     *
     * @param proof that the writes go over now
     */
    record Finding(long wish, Optional<VerificationReport> proof, Optional<String> refusal) {
        public static Finding underWay(long wish) {
            return new Finding(wish, Optional.empty(), Optional.empty());
        }

        public static Finding refusal(long wish, String reason) {
            return new Finding(wish, Optional.empty(), Optional.of(reason));
        }
    }

    /**
     * What belongs to no container.
     *
     * @param as of which epoch and change this is; nothing older counts after it
     * @param containers that the other site gets
     * @param others that are there too; a container that is on neither list is gone
     * @param patterns by which containers are chosen
     * @param strict those in which no change may pass an earlier one
     * @param targetKeys what bytes in targets are encrypted with, if both sites read any
     * @param identities IAM documents by account and ID; absent below format level 24
     * @param bucketsOnly present if keys, limits and identities travel as {@link Settings}, and are empty here
     */
    record Accounts(Age as, List<SharedKey> keys, Map<String, Map<Limit, Long>> limits, List<ContainerEntry> containers,
            List<ContainerRef> others, List<String> patterns, List<String> strict,
            Optional<String> targetKeys, Optional<Map<String, Map<String, String>>> identities,
            Optional<Boolean> bucketsOnly) implements Said {
        @Override
        public String toString() {
            return "the accounts as of " + as;
        }
    }

    /** @param position in the log of accounts and containers */
    record Age(long epoch, long position) {
        public boolean isBefore(Age other) {
            return epoch < other.epoch || epoch == other.epoch && position < other.position;
        }
    }

    /**
     * Answers {@link Accounts}.
     *
     * @param problems what could not be done, by the name of a container
     * @param kept names of containers that are gone at the site that has said this, and whose copy stays
     * @param copies containers that are no longer sent, of which a copy stays
     */
    record Adopted(Map<String, String> problems, List<String> kept, List<ContainerRef> copies) implements Answered {}

    /**
    * The rows of functions, from format level 24.
    *
    * @param digests of all rows, by name; empty where any content will do
    * @param rows some of those that the standby reported missing
    */
    record Functions(Age as, Map<String, String> digests, Map<String, String> rows) implements Said {
        @Override
        public String toString() {
            return "the functions as of " + as;
        }
    }

    /** The rows that the standby needs, in the order in which to send them. */
    record MissingRows(List<String> names) implements Answered {}

    record Settings(SettingsMessage body) implements Said, Answered {}

    /** Asks where a container stands. */
    record Where(ContainerRef container) implements OfContainer {}

    /** @param targets fingerprints of those in which the site that says this may remove something */
    record Take(ContainerRef container, Section section, Set<String> targets) implements OfContainer {}

    /** Both sites have written behind this position, and the one that says this has been chosen since. */
    record GoBack(ContainerRef container, long position) implements OfContainer {}

    /** Asks whether a stretch holds the same there. */
    record Compare(ContainerRef container, Check check) implements OfContainer {}

    /** @param there the same of the other site; another position says nothing */
    record Compared(Check there) implements Answered {}

    /**
     * Where a container stands.
     *
     * @param late slots that wait for bytes, the first of them
     * @param most bytes that a section may have
     */
    record Stands(Standing standing, List<LateSlot> late, int most) implements Answered {}

    /**
     * The section has not been taken: the bytes of these versions have to come first.
     *
     * @param streams how many {@link Pieces} may come at once; absent from releases that know only {@link Bytes}
     */
    record Lacks(List<Lacking> versions, Optional<Integer> streams) implements Answered {}

    /** Asks which bytes a later section will lack, and changes nothing. The answer is {@link Lacks}. */
    record Preview(ContainerRef container, List<Item.Version> versions, Set<String> targets) implements OfContainer {}

    /** Pieces that may overtake others, and may be repeated. Their bytes follow each other behind the CBOR. */
    record Pieces(ContainerRef container, List<Part> parts, @JsonIgnore ByteBuffer bytes) implements OfContainer {
        /** Four blocks, which are checked as they are read. */
        public static final int MAX_BYTES = 1 << 20;
        /** Forty streams fill 1 Gbit/s at 250 ms. */
        public static final int BASE_STREAMS = Math.min(40, Lane.MAX_STREAMS);
        /** The most that this node sends or receives at once. A large server's 160 fill 10 Gbit/s at 60 ms. */
        public static final int STREAMS = Math.max(BASE_STREAMS, Lane.MAX_STREAMS * 5 / 8);

        public record Part(VersionId version, Piece piece, int length) {}
    }

    /**
     * Answers {@link Pieces}.
     *
     * @param early whether a piece was refused, and has to come again after those before it
     * @param failed versions that could not be stored
     */
    record Received(boolean early, List<Reason> failed) implements Answered {}

    /** Asks a site that cannot be dialled to poll for {@link Pieces}. */
    record StartFetching() implements Said {}

    /** The section has not been taken: the site has the target of these versions, and cannot read them there now. */
    record Unreadable(List<Reason> versions) implements Answered {}

    record Reason(VersionId version, String reason) {}

    /** What bytes in targets are encrypted with, for a site that cannot read them. A key may be younger than the last {@link Accounts}. */
    record TargetKeys(String keys) implements Said {
        @Override
        public String toString() {
            return "the keys of targets";
        }
    }

    /** Where metachunks of an object are in a target that both sites read. The answer is {@link Here}, with how many there are. */
    record Places(ContainerRef container, ObjectKey key, VersionId version, List<Metachunk> metachunks)
            implements
                OfContainer {}

    /** @param staged metachunks that are there, up to the first gap */
    record Lacking(VersionId version, int staged) {}

    /** A piece of an object that is not small. Its bytes travel behind the CBOR, see {@link MessageFormat}. */
    record Bytes(ContainerRef container, VersionId version, Piece piece, @JsonIgnore ByteBuffer bytes)
            implements
                OfContainer,
                Answered {}

    /** How much of the metachunk is there. */
    record Here(long bytes) implements Answered {}

    /** Offers the writes; everything has been sent, and nobody writes here any more. */
    record Offer(long epoch) implements Said {}

    /** Asks for what a slot holds, which never came to the site that was chosen. */
    record Lend(ContainerRef container, ObjectKey key, VersionId slot,
            Optional<Integer> level) implements OfContainer {}

    /**
     * @param version empty if the other site lacks it too
     * @param keys the account's keys, if the version is encrypted
     */
    record Lent(Optional<Item.Version> version, Optional<String> keys) implements Answered {
        @Override
        public String toString() {
            return "lent " + version;
        }
    }

    /**
     * Asks for a piece of its bytes. The answer is {@link Bytes}.
     *
     * @param offset of the metachunk
     * @param at where the piece begins in it
     */
    record LendBytes(ContainerRef container, Item.Version version, long offset, long at) implements OfContainer {}

    /** Has the site that follows prove that it could take the writes, or asks for the result. */
    record BeginDrill(long number) implements Said {}

    /** @param certificate empty as long as the drill runs */
    record Drilled(Optional<DrillReport> certificate) implements Answered {}

    /** Asks what was left behind at the other site. */
    record ListLeft(DivergenceQuery wanted, Optional<DivergenceCursor> after) implements Said {}

    record LeftPage(DivergencePage page) implements Answered {}

    /** Asks for the metadata changes that the secondary rolled back. */
    record ListChanges(DivergenceQuery wanted, DivergentChangePage.Cursor after) implements Said {}

    record ChangePage(DivergentChangePage page) implements Answered {}

    /** The primary has merged the locks of these changes, or an operator has resolved them. */
    record SettleChanges(ContainerRef container, List<Long> ids, DivergentChange.Scope scope) implements OfContainer {}

    /** Asks for a piece of what was left behind, from a byte on. */
    record ReadLeft(ContainerRef container, ContainerName bucket, ObjectKey key, VersionId version, long from,
            Optional<Integer> level) implements Said {}

    /**
     * @param keys for server-side encryption, with the first piece of an encrypted version
     * @param settings of its bucket, with the empty piece at its end
     */
    @SuppressWarnings("ArrayRecordComponent") // sent once, never compared
    record LeftPiece(ObjectHead head, Instant modified, byte[] bytes, Optional<String> keys,
            Optional<Section.Settings> settings) implements Answered {}

    /** A person does not want these any more, or the writing site has {@code taken} them. */
    record DropLeft(ContainerRef container, List<VersionId> versions, boolean taken) implements OfContainer {}

    /**
     * Asks whether copies are whole that nobody changes any more. The answer may be about the first of them only.
     *
     * @param read bytes of the first one that were read before
     */
    record LookAtCopies(ContainerRef container, List<CopyClaim> versions, long read) implements OfContainer {}

    /** @param read bytes of the version behind these that were read so far */
    record Copies(List<Copy> copies, long read) implements Answered {}

    record Failed(String reason) implements Answered {}
}
