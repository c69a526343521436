package io.spillway.appliance.wiring;

import java.util.Optional;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.gateway.s3.storageclass.StorageClasses;
import io.spillway.policy.Rule.Action;
import io.spillway.tier.engine.TieringEngine;
import io.spillway.tiering.policy.PolicyRegistry;
import io.spillway.tiering.recall.Recalls;

/** Gives the S3 gateway the targets that stand for storage classes. */
public record TargetClasses(PolicyRegistry policies, TieringEngine engine, Recalls recalls) implements StorageClasses {

    @Override
    public Destination destination(AccountName account, String storageClass) {
        return policies.targets().targetOf(account.namespace(), storageClass)
                .<Destination>map(target -> policies.targets().isOpenTo(account.value(), target)
                        ? new Destination.Open()
                        : new Destination.Closed(target))
                .orElseGet(Destination.Missing::new);
    }

    @Override
    public boolean acceptsObjects(NamespaceName namespace, String storageClass) {
        return policies.targets().targetOf(namespace, storageClass).filter(engine.targets()::acceptsObjects)
                .isPresent();
    }

    @Override
    public boolean isUsedByPolicy(AccountName account, ContainerName bucket, String target) {
        return policies.governingPolicy(account.value(), bucket.value()).stream()
                .flatMap(version -> version.policy().rules().stream())
                .anyMatch(rule -> rule.then() instanceof Action.Tier tier && tier.target().equals(target));
    }

    @Override
    public void move(RequestContext context, ObjectRef version, String storageClass) throws ObjectStoreException {
        if (storageClass.equals(ObjectStat.STANDARD)) {
            recalls.recall(version.container(), version.key(), Optional.empty(), context.requestId(), Speed.BULK);
        } else {
            engine.requestedMoves().plan(recalls.bucket(version.container()), version.key(),
                    version.version().orElseThrow(),
                    policies.targets().targetFor(version.container().namespace(), storageClass));
        }
    }
}
