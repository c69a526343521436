package io.spillway.tiering.policy;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cloud.api.provider.TargetOptions;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.registry.TargetRecords;
import io.spillway.cluster.api.registry.TargetRecords.TargetRecord;
import io.spillway.policy.Policy;
import io.spillway.policy.scope.QualifiedName;
import io.spillway.tiering.cost.price.PriceCatalog;
import io.spillway.tiering.targets.EvacuationSetting;
import io.spillway.tiering.targets.OpenTargets;
import io.spillway.tiering.targets.TargetRequest;

/** Says which target stands for a storage class, and to which targets rules may move objects. */
public final class PolicyTargets {
    private final TargetRecords targets;
    private final PriceCatalog prices;
    private final Map<String, String> storageClasses;

    PolicyTargets(TargetRecords targets, PriceCatalog prices, Map<String, String> storageClasses) {
        this.targets = targets;
        this.prices = prices;
        this.storageClasses = Map.copyOf(storageClasses);
    }

    /**
     * The target that stands for a storage class of S3: the one that the operator named, else the first whose objects
     * are stored in the class or shown with it, else the one that is called like it, such as {@code glacier}.
     */
    public Optional<String> targetOf(NamespaceName namespace, String storageClass) {
        return Optional.ofNullable(storageClasses.get(storageClass)).map(namespace::qualify).filter(this::targetExists)
                .or(() -> prices.places().entrySet().stream()
                        .filter(place -> place.getValue().storageClass().equalsIgnoreCase(storageClass))
                        .map(Map.Entry::getKey).filter(namespace::contains).sorted().findFirst())
                .or(() -> targets.list().stream()
                        .filter(target -> OpenTargets.shownClass(target).equalsIgnoreCase(storageClass))
                        .map(TargetRecord::name).filter(namespace::contains).findFirst())
                .or(() -> Optional.of(namespace.qualify(nameFor(storageClass))).filter(this::targetExists))
                .or(() -> pairShownAs(namespace, storageClass));
    }

    /** Objects with copies in two targets show the class {@code far+near}. */
    private Optional<String> pairShownAs(NamespaceName namespace, String storageClass) {
        List<String> names = TargetRecords
                .members(QualifiedName.of(namespace.prefix(), storageClass.toLowerCase(Locale.ROOT)));
        return Optional.of(String.join("+", names)).filter(_ -> names.size() == 2
                && names.getFirst().compareTo(names.getLast()) < 0
                && names.stream().allMatch(name -> namespace.contains(name) && targets.find(name).isPresent()));
    }

    /** Returns the target for a storage class, or the default name for one if none exists. */
    public String targetFor(NamespaceName namespace, String storageClass) {
        return targetOf(namespace, storageClass).orElseGet(() -> namespace.qualify(nameFor(storageClass)));
    }

    /** Whether lifecycle rules of an account may move objects to a target. One that is not there is open to all. */
    public boolean isOpenTo(String account, String target) {
        return TargetRecords.members(target).stream().flatMap(name -> targets.find(name).stream())
                .allMatch(record -> TargetRequest.isOpenTo(account, record.settings()));
    }

    /** The targets to which lifecycle rules of an account may move nothing. */
    Set<String> targetsDeniedTo(String account) {
        return targets.list().stream().filter(record -> !TargetRequest.isOpenTo(account, record.settings()))
                .map(TargetRecord::name).collect(Collectors.toSet());
    }

    private boolean targetExists(String target) {
        return TargetRecords.members(target).stream().allMatch(name -> targets.find(name).isPresent());
    }

    private static String nameFor(String storageClass) {
        return storageClass.isEmpty() ? "cold" : storageClass.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
    }

    /** The local names of the targets that rules can move objects to; archives last. */
    public List<String> destinations(NamespaceName namespace) {
        return targets.list().stream().filter(target -> !"on".equals(target.settings().get(TargetOptions.READ_ONLY)))
                .map(TargetRecord::name)
                .filter(name -> namespace.contains(name) && !isBeingEvacuated(name))
                .sorted(Comparator.comparing(this::isArchive)).map(NamespaceName::local).toList();
    }

    public boolean isArchive(String target) {
        return prices.isArchive(target);
    }

    /** Whether a target is being emptied, so that no rule moves anything there. */
    public boolean isBeingEvacuated(String target) {
        return TargetRecords.members(target).stream().flatMap(name -> targets.find(name).stream())
                .anyMatch(record -> EvacuationSetting.of(record.settings()).isPresent());
    }

    boolean isAnyBeingEvacuated() {
        return targets.list().stream().map(TargetRecord::name).anyMatch(this::isBeingEvacuated);
    }

    /** Returns a warning for each of the policy's targets that is being evacuated. */
    public List<String> evacuationWarnings(Policy policy) {
        return evacuatingTargets(policy)
                .map(target -> "target " + target + " is being emptied, so policy " + policy.name()
                        + " moves nothing there; name another target in the policy, or keep this one with:"
                        + " spillway job cancel"
                        + " evacuation:" + target)
                .toList();
    }

    /** The targets being emptied to which a policy would move objects. */
    Stream<String> evacuatingTargets(Policy policy) {
        return policy.targets().filter(this::isBeingEvacuated);
    }
}
