using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Replicas.Lifecycle;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests what a replica promises to the component of a feature.</summary>
public sealed class ComponentContractTests : PeeredTest
{
    [Fact]
    public void Replica_without_a_core_sends_the_refusal_that_a_new_request_defines()
    {
        var replica = StartReplica(Settings);
        AwaitStatus(replica, status => status.Role == "Founding");

        var refusal = Ask<AdministrationDone>(replica, new ToReplica());

        Assert.Equal((false, false), (refusal.Succeeded, refusal.IsRetryable));
        Assert.StartsWith("The replica is Founding", refusal.Error, StringComparison.Ordinal);
        Assert.True(Ask<AdministrationDone>(replica, new ToLeader()).IsRetryable);
    }

    [Fact]
    public void Component_can_propose_as_soon_as_the_leader_is_ready()
    {
        // A single member asks no other member before it proposes its newest version.
        var replica = ((ExtendedActorSystem)Sys).SystemActorOf(
            ReplicaActor.Props(SingleMember, Props.Create<SecondVersion>()), GroupPaths.Replica(Name));

        Assert.True(AwaitStatus(replica, status => status.StateMachineVersion == 2).IsHealthy);
    }

    private sealed record ToReplica : ILocalMessage, IReplicaRequest;

    private sealed record ToLeader : ILocalMessage, ILeaderRequest;

    [StateMachineVersion(2, Since = 1)]
    private sealed class SecondVersion : StateMachineActor<int>
    {
        public SecondVersion()
            : base(0)
        {
            Query<GetTotal>(static (total, _) => total);
            Snapshot(static total => total, static total => total);
        }
    }
}
